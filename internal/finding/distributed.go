package finding

import chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"

func patchResources(purpose, component, resources string) Fix {
	return patch(purpose, `{"distributed":{"`+component+`":{"resources":`+resources+`}}}`)
}

func raiseComponentMemory() Fix {
	return patchResources("To raise the memory limit, which restarts this component",
		"<component>", `{"limits":{"memory":"<component-memory>"}}`)
}

// Distributed is the part of the table for the components of Chroma's own chart.
func Distributed() []Entry {
	setVersion := func(purpose, version string) Fix {
		return patch(purpose, `{"distributed":{"version":"`+version+`"}}`)
	}
	setKey := func(purpose string) Fix {
		return do(purpose, "kubectl patch secret <secret> -n <namespace> -p", `{"stringData":{"<key>":"VALUE"}}`)
	}
	editSecret := do("To correct the Secret", "kubectl edit secret <secret> -n <namespace>")
	checkNetwork := advise("Check the host, the port and the network policies.")
	moreMemory := advise("A compactor ran out of memory.").then(raiseComponentMemory()).when(KilledCompactor)
	moreCPULimit := patchResources("The CPU limit of the compactors is <cpu>. To raise it, which restarts them",
		"compactionService", `{"limits":{"cpu":"2"}}`).when(LowCPULimit).
		inGeneral("To raise a low CPU limit of the compactors, which restarts them")
	moreCPURequest := patchResources("The compactors request <cpu> of CPU, which is little on a busy Node. "+
		"If their Nodes have a core free, you can request it, which restarts them", "compactionService", `{"requests":{"cpu":"1"}}`).when(LowCPURequest).
		inGeneral("To let the compactors request a core, if their Nodes are busy and have one free")
	return append([]Entry{
		good(ComponentsReady, on(ServerReady), "All components are ready.",
			do("If a Job still migrates Postgres to another version, you can stop it", "kubectl delete job <job> -n <namespace>")),
		waiting(ComponentsStarting, on(ServerReady), "<object> is not ready yet. The next components wait for it.",
			do("If this lasts, see why", "kubectl describe <type/name> -n <namespace>")).
			inGeneral("An object is not ready yet. The next components wait for it."),
		problem(IPv6Unsupported, on(ServerReady), "The first address of <object> is IPv6, but distributed Chroma needs IPv4.",
			advise("Use a cluster whose first address family is IPv4, or create a single-node Chroma.")).
			inGeneral("The first address of an object is IPv6, but distributed Chroma needs IPv4.").
			because("Chroma's work queue and fn-consumer listen only on IPv4, and its components cannot read the IPv6 address of a member."),
		waiting(FoundationPending, on(ServerReady), "<object> does not exist yet. The components wait for it.",
			do("If this lasts, see the events", "kubectl describe chroma <name> -n <namespace>")).
			inGeneral("An object does not exist yet. The components wait for it."),
		waiting(MemberListPending, on(ServerReady), "<object> does not exist yet. The components wait until provider-kubernetes has created it.",
			do("If this lasts, see the Objects of provider-kubernetes", "kubectl get objects.kubernetes.m.crossplane.io -n <namespace>")).
			inGeneral("An object does not exist yet. The components wait until provider-kubernetes has created it.").
			because("Possible causes: provider-kubernetes is not running, its ClusterProviderConfig is missing, or the CRD memberlists.chroma.cluster is missing."),
		waiting(MigrationRunning, on(ServerReady, Migrated), "<object> prepares Postgres for version <version>. All components wait for it.",
			do("If this lasts, read its log", "kubectl logs <type/name> -n <namespace>"),
			do("If it has no Pod, see why", "kubectl describe <type/name> -n <namespace>")).
			inGeneral("A Job prepares Postgres for the version. All components wait for it."),
		problem(MigrationFailed, on(ServerReady, Migrated), "<object> could not prepare Postgres for version <version>.",
			advise("Correct the cause.").then(do("Then delete the Job, and the function creates it again", "kubectl delete <type/name> -n <namespace>")),
			do("To find the cause, read its log", "kubectl logs <type/name> -n <namespace>")).
			inGeneral("A Job could not prepare Postgres for the version."),
		problem(RolloutStuck, on(ServerReady), "<object> cannot become ready without a restart.",
			do("To let Kubernetes create the Pod again", "kubectl delete pod <pod> -n <namespace>"),
			do("To restart the sysdb", "kubectl rollout restart deployment/<deployment> -n <namespace>")).
			inGeneral("An object cannot become ready without a restart.").
			because("A StatefulSet does not replace a Pod that was never ready, not even after you correct the spec. " +
				"The function restarts the work queue and the sysdb once when that can help."),
		problem(WaitingForChecks, on(ServerReady, UpgradeBlocked), "The function waits until Postgres and the bucket can be used.",
			do("To see the result of each check", "kubectl chroma check <name> -n <namespace>")),
		problem(DistributedNamespaceTaken, on(ServerReady, UpgradeBlocked), "This namespace already has a distributed Chroma: <owner>.",
			do("Create this one in another namespace, and delete it here", "kubectl delete chroma <name> -n <namespace>").forFile(".")).at("metadata.namespace").
			inGeneral("This namespace already has a distributed Chroma.").
			because("A namespace can have only one distributed Chroma, because the names of the components are fixed."),
		problem(WriteRefused, on(ServerReady, UpgradeBlocked), "The API server refused <object>:",
			do("To see why the write was refused", "kubectl events --for=<xr> -n <events>"),
			advise("Correct the cause: a quota, an admission policy or the spec. The function retries automatically.")).
			inGeneral("The API server refused a composed resource."),
		problem(PostgresUnavailable, on(ServerReady), "Requests fail, because Postgres no longer passes its check.",
			do("To see the result of each check", "kubectl chroma check <name> -n <namespace>")).
			because("The Pods of Chroma stay ready without Postgres. They continue when it is back."),
		problem(ObjectStorageUnavailable, on(ServerReady), "Writes fail and reads hang, because the bucket no longer passes its check.",
			do("To see the result of each check", "kubectl chroma check <name> -n <namespace>")).
			because("The Pods of Chroma stay ready without the bucket. They continue when it is back."),
		problem(PostgresOutdated, on(ServerReady),
			"Postgres has an earlier state than the bucket, at least of these collections: <collections>. Their reads fail or lack records.",
			advise("Stop all writes, and restore Postgres to its latest state.")).
			inGeneral("Postgres has an earlier state than the bucket, at least of some collections. Their reads fail or lack records.").
			because("This happens when Postgres is restored to an earlier time. The garbage collector has then deleted files that the old state needs."),
		problem(BucketOutdated, on(ServerReady), "The bucket was emptied, or has an earlier state than Postgres. "+
			"It lacks files, at least of these collections: <collections>. Their requests or their indexing fail.",
			advise("Restore the latest state of the bucket. Otherwise delete the Chroma, and apply it with a new database and a new bucket. "+
				"With spec.backup, it then restores its latest backup.").
				then(do("First see whether it has a backup", "kubectl chroma backup list <name> -n <namespace>")),
			do("After you have restored the bucket, empty the caches", "kubectl chroma restart <name> -n <namespace>")).
			inGeneral("The bucket was emptied, or has an earlier state than Postgres. " +
				"It lacks files, at least of some collections. Their requests or their indexing fail.").
			because("If you no longer need these collections, you can delete them instead."),
		problem(VersionNotKnown, on(ServerReady, UpgradeBlocked), "The function does not support version <version> of distributed Chroma. It supports <versions>.",
			setVersion("To go back to the current version", "<current>"),
			setVersion("To set a supported version", "VERSION"),
			advise("A newer release of the function may support the version.")).
			inGeneral("The function does not support this version of distributed Chroma."),
		problem(PostgresNewer, on(UpgradeBlocked), "A newer Chroma migrated the database to <data>. <version> supports revisions up to <latest>.",
			allow("To allow the older version", "downgrade", chroma.AnnotationAllowDowngrade, `"true"`),
			setVersion("To set the version that migrated the database, or a newer one", "VERSION")).
			inGeneral("A newer Chroma migrated the database."),
		problem(DataChange, on(ServerReady, UpgradeBlocked), "The data of this Chroma is in <from>, but <pointer> points to <to>.",
			do("To allow this change", "kubectl chroma allow data-change <name> -n <namespace> --from <from> --to <to>").
				forFile(`, set the annotation `+chroma.AnnotationAllowDataChange+` in the file: use "<from> -> <to>".`),
			advise("If you have changed spec.distributed.postgres or objectStorage by mistake, restore the old values.")).
			inGeneral("The data of this Chroma is in another place than the spec says.").
			because("The function identifies a database by what Postgres reports, and a bucket by its name and objects. " +
				"The collections of the old database and bucket are not in the new ones, unless you copied them. " +
				"A major upgrade of Postgres keeps the collections, but also needs this permission."),
		problem(RequestAboveLimit, on(ServerReady, UpgradeBlocked), "<resources>.requests.<resource> is <request>, which is more than the limit of <limit>.",
			advise("Set both <resources>.requests.<resource> and <resources>.limits.<resource>.").inGeneral("Set both the request and the limit.")).
			inGeneral("A request for CPU or memory is above its limit.").
			because("Chroma's chart has a default for each value that you leave out."),
		good(CheckPassed, on(PostgresReady, ObjectStorageReady), "<service> accepts the credentials.").inGeneral("Postgres or the bucket accepts the credentials."),
		waiting(CheckPending, on(PostgresReady, ObjectStorageReady), "The check has no result yet."),
		good(CheckDisabled, on(PostgresReady, ObjectStorageReady, Indexing, GarbageCollected), "An administrator disabled this check."),
		good(BucketUnchecked, on(ObjectStorageReady), "Without a credentialsSecret, the function cannot read the bucket. "+
			"It does not notice an outage of the bucket, an emptied or older bucket, or an older Postgres.",
			do("To try a write", "kubectl chroma check <name> -n <namespace>")).
			because("Only the components have their workload identity. The function never uses its own for your bucket."),
		problem(InvalidCA, on(PostgresReady, ObjectStorageReady),
			"Secret <secret> does not exist, or its key ca.crt has no certificate in the format PEM.",
			do("To create it", "kubectl create secret generic <secret> -n <namespace> --from-file=ca.crt=FILE"), editSecret),
		problem(SecretNotFound, on(PostgresReady, ObjectStorageReady), "Secret <secret> does not exist in namespace <namespace>.",
			do("To create it", "kubectl create secret generic <secret> -n <namespace> --from-literal=<user>=VALUE --from-literal=<password>=VALUE")),
		problem(KeyMissing, on(PostgresReady, ObjectStorageReady), "Secret <secret> has no value for the key <key>.", setKey("To set it")),
		problem(InvalidCredentials, on(PostgresReady, ObjectStorageReady),
			"The key <key> of Secret <secret> has characters that Chroma cannot use. There may be a line break at its end.",
			setKey("To set another value")).
			because("Postgres credentials may contain only letters, digits, dots, underscores, tildes and hyphens. " +
				"Bucket credentials must not contain spaces or line breaks."),
		problem(Unreachable, on(PostgresReady, ObjectStorageReady), "<service> cannot be used:", checkNetwork).inGeneral("Postgres or the bucket cannot be used."),
		problem(Timeout, on(PostgresReady, ObjectStorageReady), "<service> does not answer in time.",
			checkNetwork).inGeneral("Postgres or the bucket does not answer in time."),
		problem(AuthenticationFailed, on(PostgresReady, ObjectStorageReady), "<service> refused the credentials.", editSecret).
			inGeneral("Postgres or the bucket refused the credentials."),
		problem(DatabaseNotFound, on(PostgresReady), "<service> has no database <database>.",
			advise("Create the database. Chroma and the function do not create it.")).
			inGeneral("Postgres lacks the database."),
		problem(DatabaseNotEmpty, on(PostgresReady), "Chroma's first migration refuses a database that is not empty. "+
			"The database <database> has these schemas or tables: <contents>.",
			do("Create an empty database, and set spec.distributed.postgres.database",
				"createdb --template=template0 --owner=USER DATABASE")).
			inGeneral("Chroma's first migration refuses a database that is not empty. The database has some schemas or tables.").
			because("Some operators add schemas to each database. You can add them again after the first migration."),
		problem(TLSFailed, on(PostgresReady, ObjectStorageReady), "The TLS connection to <service> failed.",
			advise("Check postgres.sslMode or the endpoint's scheme, and the certificate of the server.")).
			inGeneral("The TLS connection to Postgres or the bucket failed."),
		problem(StoreUnsupported, on(ObjectStorageReady), "<service> is in a store that distributed Chroma does not support.",
			advise("Set spec.distributed.objectStorage.s3 to a bucket in another store, which has conditional writes.")).
			inGeneral("The bucket is in a store that distributed Chroma does not support."),
		problem(BucketNotFound, on(ObjectStorageReady), "<service> does not exist.",
			advise("Create the bucket, or correct its name and region. Chroma and the function do not create it.")).
			inGeneral("The bucket does not exist."),
		problem(AccessDenied, on(PostgresReady, ObjectStorageReady), "<service> accepts the credentials, but denies access.",
			advise("Grant the missing permission.")).
			inGeneral("Postgres or the bucket accepts the credentials, but denies access.").
			because("Chroma needs to connect to the database and to read and write its tables, and to list, read and write the bucket."),
		problem(VirtualHostNotResolvable, on(ObjectStorageReady), "<service> cannot be used: Chroma connects to <host>, and that name does not resolve.",
			advise("Use an IP address in spec.distributed.objectStorage.s3.endpoint, or make the name resolve.")).
			inGeneral("Chroma connects to a host of the bucket, and that name does not resolve."),
		problem(HostNotAllowed, on(PostgresReady, ObjectStorageReady), "The function does not connect to <service>: <why>.",
			advise("Use another address, or ask an administrator to change checks.hosts in the installation's settings (the chart's value input, or install --input).")).
			inGeneral("The function does not connect to Postgres or the bucket."),
		waiting(MigrationPending, on(Migrated), "Postgres is not migrated to version <version> yet."),
		good(MigrationComplete, on(Migrated), "Postgres is migrated to version <version>."),
		waiting(MembersMissing, on(MembersReady), "<object> does not list all Pods yet. The components cannot find the missing Pods.",
			do("If this lasts, read the log of the sysdb, which adds the Pods", "kubectl logs deployment/sysdb -n <namespace>")).
			inGeneral("A MemberList does not list all Pods yet. The components cannot find the missing Pods."),
		good(MembersListed, on(MembersReady), "The components find all Pods."),
		problem(ResetEnabled, on(ResetAllowed), "Every client can delete all data with one request.",
			patch("To prevent this", `{"distributed":{"frontend":{"allowReset":false}}}`)),
		good(ResetDisabled, on(ResetAllowed), "The frontend refuses requests that delete all data."),
		problem(SingleNodeFields, on(FieldsIgnored), "These fields are only for mode single-node, and have no effect: <fields>.",
			editSpec("To remove them")).
			inGeneral("Some fields are only for mode single-node, and have no effect.").
			because("Each component has its own settings, like spec.distributed.queryService.resources. spec.distributed.version and imageRegistry choose the images."),
		good(Compared, on(ChartVerified), "The objects of version <version> match Chroma's chart <chart>.").
			inGeneral("The objects of the version match Chroma's chart.").
			because("function/decider/distributed/chart/differences.yaml lists the few intended differences with their reasons."),
		good(NothingRepaired, on(Repaired), "No component needed a repair."),
		waiting(WorkQueueRestarted, on(Repaired),
			"The function restarted the work queue at <time>: it was not ready for three minutes, although its storage worked.").
			inGeneral("The function restarted the work queue: it was not ready for three minutes, although its storage worked."),
		waiting(SysdbLeaderLost, on(Repaired),
			"The function restarted the sysdb at <time>: a MemberList lacked ready Pods for three minutes, although the sysdb was ready.").
			inGeneral("The function restarted the sysdb: a MemberList lacked ready Pods for three minutes, although the sysdb was ready."),
		waiting(FrontendRestarted, on(Repaired),
			"The function restarted the frontends at <time>: they were connected to a sysdb on a lost Node.").
			inGeneral("The function restarted the frontends: they were connected to a sysdb on a lost Node."),
		waiting(CompactorRestarted, on(Repaired),
			"The function restarted the compactors at <time>: like the frontends, they were connected to a lost sysdb.").
			inGeneral("The function restarted the compactors: like the frontends, they were connected to a lost sysdb."),
		waiting(GarbageCollectorRestarted, on(Repaired),
			"The function restarted the garbage collector at <time>: it left old versions in the bucket, although Postgres and the bucket worked.").
			inGeneral("The function restarted the garbage collector: it left old versions in the bucket, although Postgres and the bucket worked."),
		good(IndexingWorks, on(Indexing), "The function sees no collection whose indexing stands still."),
		waiting(CatalogUnread, on(Indexing),
			"The function cannot read the collections in Postgres or their logs in the bucket, so it cannot tell whether indexing works.",
			do("If this lasts, see the result of each check", "kubectl chroma check <name> -n <namespace>")),
		problem(IndexingStalled, on(Indexing), "Indexing stands still, at least for these collections: <collections>. The compactors keep trying.",
			advise("With the settings of Chroma's chart, unindexed records of more than 32 KB on average cause this, and reads fail too.").
				then(patch("The profile Production fixes that, and restarts all components", `{"distributed":{"profile":"Production"}}`)).when(NoProfile),
			moreMemory, moreCPULimit, moreCPURequest,
			do("To see the backlogs", "kubectl chroma status <name> -n <namespace>"),
			do("To find the cause", "kubectl logs -l app=compaction-service --prefix --tail=200 -n <namespace>"),
			advise("If the log has \"Block must be non empty after split\", a record is too large. Delete that record. "+
				"If it has no error, write any record to the collection.")).
			inGeneral("Indexing stands still, at least for some collections. The compactors keep trying.").
			because("Each query reads the whole backlog. At 100,000 records in the backlog, Chroma refuses all writes to the collection."),
		problem(BacklogLarge, on(Indexing), "Clients write faster than the compactors index, so reads are slow and can time out. "+
			"These writes wait: <backlogs>.",
			moreMemory, moreCPULimit, moreCPURequest,
			advise("Slow down the import, or pause it. The backlog then shrinks by itself.")).
			inGeneral("Clients write faster than the compactors index, so reads are slow and can time out.").
			because("Each read of a collection reads its whole backlog. The warning begins at 25,000 writes. " +
				"At 100,000, Chroma refuses all writes to the collection."),
		problem(ComponentKilled, on(CapacityAvailable),
			"Pod <pod> ran out of memory with a limit of <limit>, and was killed at <time>.", raiseComponentMemory()).
			inGeneral("A component of distributed Chroma ran out of memory, and was killed.").
			because("The warning ends after an hour, or with a new Pod."),
		problem(IndexingAbandoned, on(Indexing),
			"Indexing stands still, at least for these collections: <collections>. The compactors are from an earlier release, and have given up.",
			do("To restart the components with compactors that keep trying", "kubectl chroma restart <name> -n <namespace>")).
			inGeneral("Indexing stands still, at least for some collections. The compactors are from an earlier release, and have given up.").
			because("With the settings of Chroma's chart, a compactor ignores a collection for good after five failures. A short outage of the bucket is enough."),
		good(GarbageCollectionWorks, on(GarbageCollected), "The garbage collector deletes old versions."),
		waiting(GarbageCollectionOverdue, on(GarbageCollected), "Old versions stay in the bucket. If this lasts, the function restarts the garbage collector once."),
		problem(GarbageCollectionStalled, on(GarbageCollected), "Old versions stay in the bucket, although the function has restarted the garbage collector.",
			do("To find the cause", "kubectl logs statefulset/garbage-collector -n <namespace>"),
			do("To restart it again", "kubectl rollout restart statefulset/garbage-collector -n <namespace>")),
	}, componentSettings()...)
}
