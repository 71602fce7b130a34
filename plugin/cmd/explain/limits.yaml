# The rare limits of the guarantees, by the reason in whose entry users look for them. docs/concepts/guarantees.md has the common ones.

PodReady:
- A version that the agent does not know gets each filter unchanged.
- Before Chroma 1.0.13, $contains can still end a document at the character NUL, and take _ and % for wildcards.
- Chroma can change the last of 17 digits of a float. So compare such a float with a range, and not for equality.
- The last digits of a distance can differ from those of Chroma alone, and so can the choice among equally near records.
- A search stays approximate if a vector has no length in the space cosine, if its request exceeds 4 MiB, or if its answer exceeds 32 MiB.
- A corrected filter has more conditions. So Chroma can refuse $in with more than 8,000 fractions, or $contains with an integer if the schema disables the index for floats.
- With spec.exactSearch set to false, the agent still corrects the answers, but makes no search faster or exact.
- >-
  The agent has 1,000 connections for clients. When they run short, it closes those of the client with the most, first the idle ones.
  A client here is a token, or an IP address without tokens. If a write has lost its connection, check whether it took effect.
- The headers of a request can have 1 MiB with HTTP/1.1, and 32 KiB with HTTP/2. In a path, write % as %25.

Intact:
- The SQLite in Chroma 1.5.9 has a very rare bug that can damage the database. Each full backup checks the structure of the database, but cannot find every lost write.
- If a program edited Chroma's log before the agent's first start, a repair can bring an old vector back.
- Lists that a record inherited from a deleted collection before the agent's first start stay. To remove such a list, set its key to null.
- In a collection that was emptied and refilled, an updated vector can return to its old value after a restart.
- >-
  If you have changed an HNSW setting of a collection from Chroma 0.x, the server searches it with l2, and can return normalized vectors.
  To undo that, set the default again, which is 100 for ef_search, and run kubectl chroma repair. If the log is incomplete, add the records to a new collection.
- On NFS, a power failure can lose a new collection.

IndexDamaged:
- The agent keeps the replaced index in a folder *.damaged on the volume, until the collection has all its vectors again.

DatabaseDamaged:
- Do not restart the server before you restore. Until the next start, a continuous backup still saves new writes, if the damage leaves them readable.

LogIncomplete:
- If sqlite3 or chromadb-ops changes the log, the history ends, and backups can fail until you restart the server. Earlier backups keep their history.
- If you delete records with SQL, later backups are incomplete. Do not drop the tables function_chroma_*, because they hold the history.

NotChecked:
- >-
  With a data format that the agent does not know, it protects neither against power failures nor against a full disk, and new records can inherit deleted lists.
  You cannot restore to a second or erase data, and backups go through the API.
- After an upgrade to such a version, requests and backups can be slower until the next restart.
- If a backup finds its own copy of the database damaged, the Chroma has this reason until the agent confirms the damage, or a backup succeeds.

LeftInWAL:
- A server without the agent has none of the agent's protections. It even starts on an emptied volume, and keeps its low limit of open files.
- Before you set agent.mode to Disabled, restart each Chroma that has the condition RestartPending.

ProxyFailed:
- If the proxy never serves, a Chroma without tokens and TLS starts without the agent instead.

ServerStalled:
- Other writes that failed during a stall can still take effect after the restart.
- The agent asks for no restart while less than 5 % of the volume is free, or while another program like sqlite3 has the write lock.
- If no new Pod comes within two minutes, the agent restarts the server itself.
- >-
  After a kill during a write, the server can return wrong vectors until its next Pod. With keepLog set to false, or with an incomplete log, they can stay.
  Then restore a backup from before the kill, or write the records again.

Downgrade:
- >-
  An older version can start on newer data after one of these events: a user or a webhook changes the image in the Pod, the version record is lost or restored
  to an older state, you replace the PVC while a server is starting, or Crossplane or the function is down during an upgrade.
- If the function was down while the new server was ready, do not set the old image again, and do not delete the upgraded Pod meanwhile.
- The function refuses the old version unless it can prove that the new one never started. After a force-deleted Pod, or a server that was never ready, you must allow the downgrade.
- >-
  If you have edited the image in the Pod, set spec.image to that image too. Before you delete the Pod or the Chroma, wait until the annotation
  chroma.chromadotnet.org/data-versions of the PVC shows that version.
- >-
  If you have restored etcd, and the agent is disabled, scale the function and provider-kubernetes to zero before any server starts. On each PVC, set the annotation
  chroma.chromadotnet.org/data-version to the highest version that has opened its data. Start the function, wait until status.dataVersion shows that version, and then start the provider.

PVCInUse:
- The function does not look for other Pods on a PVC that it has only just created. So hibernate the Chroma before you fill a new PVC yourself.
- After you force-delete a Pod, its server can still run while the new one starts on another Node.

NodeLost:
- Without a gateway, a request to a lost Node waits until the client's own timeout, and Chroma's Python client has none.
- If the Node also ran the function, conditions and changes wait for up to three minutes. If it ran the only Crossplane, they wait for its eviction or the taint.

PVCLost:
- If a Chroma loses both its status and its PVC, the function treats it as a new Chroma.
- With pvcDeletionPolicy set to Delete, Kubernetes deletes the PVC even with --cascade=orphan.

DataMissing:
- >-
  The function restores the latest backup by itself if spec.backup.restoreOnCreate is true. That is the default only for a new Chroma with spec.backup, so set it yourself if you add spec.backup later, or if an earlier release created the Chroma.
  The restore keeps what is left of the old data in a folder lost-* on the volume.
- On NFS, the agent notices the loss only at the next start.
- If you put a database on the volume of a running server, the agent can move it into a folder lost-*. Hibernate the Chroma, and move the database back.
- After kubectl chroma incident declare, the function assumes that the volume has data. If no server has ever opened it, run kubectl chroma volume accept NAME --new.
- The protection is off until a server is ready again if you have restored etcd to a time before the first server, or if an upgrade to another data format has failed.

VolumeOutdated:
- The whole volume must go back. The agent does not notice if only chroma.sqlite3 was replaced.
- It does not notice a volume that has lost only writes after the last backup, or only changes of metadata, tenants or databases.
- It does not notice a return to a time before the agent numbered the backups of this volume.
- If a snapshot from before a restore returns in another PVC, that counts as your choice.
- A new Chroma on an old volume notices the loss only with its first backup.

VolumeFull:
- New data means additions and updates of records, new collections, databases and tenants, and new metadata of a collection.
- >-
  Before a write, the agent estimates its space: three times each vector, twenty times each document, and about 140 bytes and eight times the key for each element of a list.
  A large write can therefore be refused before the volume is full. That does not make the volume grow.
- The estimate does not cover the links of an index with max_neighbors above 100. Send small batches to such a collection if the volume is nearly full.
- A write waits up to 15 seconds while the history gives way. A request of more than 32 MiB does not wait, and neither does one beside 48 MiB of other writes.
- Deleted records leave their space inside the database file. So if less than 5 % of the volume is free, a deletion does not end the refusals.
- A deletion needs room for its journal. If a request deletes too many records for that, delete them in smaller batches.
- During a backup or another long read, the journal keeps all changes. If it grows too large for the volume, writes and deletions are refused until that read ends.
- On XFS, df shows more used space than the agent, because XFS sets space aside behind growing files. The agent looks for that space only in the first 1,000 collections.
- On a volume of less than 1Gi, fast deletions can fill the disk before the agent reacts. Repeat the deletion, and pause between the batches.
- On a Node's own disk, the agent assumes that the kubelet's threshold is at most the default of 10 %.

VolumeCannotGrow:
- Kubernetes lets a PVC ask for less only from 1.32 on, and only down to a size above its present one.
- A new size above 1Gi is rounded up to whole Gi. A driver that has not finished within ten minutes counts as failing.

MemoryCannotGrow:
- The memory leaves room in a quota for the Pods of the backups, and grows only if it gains at least a tenth.
- If no Node has the memory for the larger Pod after 15 seconds, the server starts again with its last limit. To wait for an autoscaler, raise the limit in the spec yourself.
- If the next Pod cannot have a limit to which the server has grown, it gets a smaller one, but at least that of the spec. For a Node with enough memory, it first waits five minutes.
- On a crowded Node, other Pods can take the server's place during its restart. A priorityClassName gets that place back.
- If a quota leaves no room for the container report, a Chroma grows only at a restart or after a kill, and its conditions change only then.

WritesRefused:
- A write can still get a false success after three errors of the disk whose answers all reach the proxy later than that success.
- If the proxy restarts while the Node's own disk is full, it can forget an earlier error.
- The agent asks for no restart while the volume stays read-only.

HistoryAsSpecified:
- With a continuous backup, the history is at least an hour long.
- If clients write faster than the agent merges old entries, the log keeps growing. Then raise agent.resources in the installation's settings.
- A running backup or constant queries delay the merges. With less than 15 % of free space, the agent merges anyway, and a request can fail with "database is locked".
- While the server runs, the agent does not merge records with more than 2 MiB of document and metadata. If you often rewrite such records, run compact regularly.

CompactErased:
- Copies of the repository and snapshots of the volume keep the data.
- The keys of metadata stay, and so do the names of tenants and databases, and lists that a record has inherited from a deleted collection.
- Your own files and tables stay, and so do collections that need a repair, and the folders *.damaged and lost-*. The result then has the reason CompactIncomplete.

CompactFailed:
- Argo CD and Flux show the Chroma as failed until you remove the annotation chroma.chromadotnet.org/compact, or give it a new value.

MetadataRefused:
- You cannot set the keys of chroma.chromadotnet.org and crossplane.io, or the labels app.kubernetes.io/name, instance, component and managed-by.
- On Pods, you cannot set the labels of Jobs, or the annotations for AppArmor, seccomp and static Pods.
- On the PVC, you cannot set the keys of argocd.argoproj.io, or the annotations with which Kubernetes binds a volume.
- During an upgrade, the function applies new labels and annotations only after the new version has started.

NetworkPolicyRefused:
- A new server waits for its NetworkPolicy. A server that has run before does not, so it is open until the policy exists.

AgentOutdated:
- If you set agent.image in the installation's settings, it must have the version of the function.
- Upgrade the function before you change a Chroma with a new plugin. The plugin refuses that only if both have the version of a release, and it may list Functions.

BackupSucceeded:
- The proof covers only this full backup, and not older ones or steps. To check those, run restic check --read-data.
- With spec.backup.skipReadBack, a damaged backup can replace a good one.
- A backup is not proven if a second cluster saves backups under the same name, because a restore of latest would then ask for an ID.

BackupFailed:
- If the store refuses deletions, each backup leaves a lock that slows down the next one, and an exclusive lock can block them all. Allow deletions, and the backups remove these locks.
- >-
  If a Pod is lost while it has a lock, the backups remove the lock after 30 minutes. To remove it sooner, make sure that nothing uses the repository,
  and run restic unlock --remove-all. Data is lost if a deletion runs during a backup.
- >-
  If a lifecycle rule has deleted the file config or the key, no backup can be restored. Bring the files back from the bucket's old versions,
  or set RESTIC_REPOSITORY to a new path. If a rule has archived files, move them back.

BackupIncomplete:
- An incomplete backup has no history, and never replaces a complete one. Retention keeps the last three incomplete backups, and the last one of each of seven days.
- A backup through the API has the state of one moment for each collection, but not for the whole server.
- Such a backup of a damaged source is incomplete. Its restore adds missing records, but overwrites none.

BackupShrank:
- The warning compares only the numbers of records. So it misses a slow decline, and a deletion after which clients add about as many records before the next full backup.
- >-
  Some applications add a new set of records, and delete the old set within a week. That raises no warning if the new set is at least half as large as the old one.
  A deletion that looks the same is missed too.
- Retention keeps the larger backup for a week, but your own restic forget does not spare it.

BackupRepositoryDamaged:
- If the message names a file in snapshots/, move that file out of the repository. While restic cannot read it, no old backup is deleted.
- Damaged backups count towards spec.backup.keep until they expire. If restic check --read-data fails for one, and passes for the newest, you can delete it with restic forget ID.
- Do not run restic repair snapshots, because a backup that it has repaired lacks data.
- The restore of a damaged backup stops, and names the newest backup that is whole. It never takes an older backup by itself.

ContinuousCurrent:
- If the store loses a part of the last backup, the Pod notices that within 100 steps. Until then, "Backed up until" is wrong.
- The last step of a stopping server fails if the store does not answer within ten seconds, or if the writes need a full backup. They are then only on the volume.
- An upgrade, a restore, compact, very many writes, or a record above 4 MiB starts a full backup. If such records are frequent, the delay grows to ten minutes.
- A collection with a metadata value above 4 MiB stops the steps until you delete the collection.
- Plan for at most 10,000 collections, including those that were deleted within the history.
- The steps lack changes that you make with SQL. After an edit of Chroma's log, they stop until the server restarts.
- If a Node is lost while old steps are deleted, the repository stays locked for 30 minutes.
- The container announce of the Pod restarts to report a full backup. That is no crash.
- To return to the default interval, write 10s. Kubernetes can refuse a server-side apply that leaves continuous empty again.

Restored:
- >-
  A restore to a second does not bring back a collection that Chroma before 1.0.15 deleted, or whose history ended because space was short or the log was edited.
  The result names such a collection, and an earlier backup that has it.
- If a collection was renamed or changed between that second and the next backup or step, it has its new name and settings.
- If a request with more than 5,461 records was still running at that second, the restore undoes the whole request.
- If the server's clock has jumped, the restore ends before the first write with a later time, and warns you.
- In a cosine collection, the last digit of a vector can differ. So can a float in metadata, if both Chroma and VecturaDB have opened the volume.
- The history of the restored Chroma begins with the restore.
- >-
  With restore --name, a Chroma whose original is gone or unreadable gets a volume of 10 GiB, a memory limit that grows from 2 GiB, and neither TLS nor allowFrom.
  In another namespace, it gets the original's resources, allowFrom and TLS, and waits until you create the Secret with the certificate.
  That certificate needs the name NEW_NAME-rw.
- If a NetworkPolicy of your own protects the original, the new Chroma accepts only a new token. The command cannot see policies of other kinds, like those of Cilium.

RestoreBlocked:
- A restore needs the same permissions in the store as a backup, because it may have to repair the index of the repository.
- Kubernetes pauses longer after each failed attempt, up to five minutes. To try again at once, delete the server's Pod.
- A mistyped name of the bucket does not block a restore. The Chroma then starts empty, with the reason StartedEmpty.
- >-
  A new Chroma with both spec.storage.source and spec.backup restores its own latest backup if that was made after it had restored this source.
  Otherwise it restores the source. If it cannot tell, it waits, and the status has a command for each choice.

RestoreIncomplete:
- While a restore fills a running server or a Vald, clients get only a part of the records.
- If you delete the object during a restore, the next object with that name finishes the restore, or has this reason. The ConfigMap NAME-unfinished-restore marks the data.
- That ConfigMap is deleted with the namespace. So if you delete the namespace of a distributed Chroma during a restore, give the next one an empty database and an empty bucket.

PVCReplacing:
- The restore needs another volume. If your StorageClass has no provisioner, create an unbound PersistentVolume first.
- The command refuses a provisioner that names the folder after the PVC, as that of minikube does, unless the volume has lost its data.
- With --yes, the command continues even if the last backup of the old data fails. A hibernated Chroma makes no such backup.
- If the PVC is gone and you omit --replace, the command neither checks the backup first nor backs up the result.
- Without a continuous backup, the writes between the command's last backup and the stop of the server are only on the old volume.
- >-
  If you repeat an interrupted command within a day, it restores the same backup and the same time, even with latest or --at 10m.
  It starts over if you change the arguments, or if the server is failing. After the restore has ended, the same command replaces the volume again.
- If the command is interrupted before it has deleted the old PVC, no full backup runs for 15 minutes. The Chroma then keeps its old volume.
- Before you return to the old volume, wake a hibernated Chroma. If a newer version has used that volume, also set spec.image to that version.

GatewayAvailable:
- A stopping server finishes its running requests for at most 30 seconds.
- Held requests reach the server in any order.
- Each Pod of the gateway has 1,500 connections, and holds up to 1,000 requests with 96 MiB. Further requests get the status 503 at once.
- The gateway does not hold a request whose body is larger than 48 MiB, or a request that lacks a required token.
- Chroma before 1.0.21 does not finish its running requests when it stops.
- If the server's Node is lost during a write, the client gets 502 within 20 seconds, or within 75 seconds if the server had stopped reading.
- If the Node of a gateway Pod is lost, its clients wait until their own timeout.
- After a gateway Pod is replaced, a new connection can rarely fail with "no route to host". The request was not sent, so send it again.
- If you turn TLS on or off, or name another Secret for the tokens, requests fail until the gateway has new Pods. After a change of the CA, it can hold requests for a minute.
- Kubernetes moves no Pod back after a drain, so all replicas can end up on one Node. kubectl chroma check then prints a command that moves one.
- Your own NetworkPolicies must let the gateway reach DNS, the server on port 8000, and the other gateway Pods on port 8004.
- For a distributed Chroma, the gateway holds no requests while Postgres or the bucket is away.
- A request can hang in a distributed Chroma if a Pod of the log stops at that moment. The gateway repeats a read after a minute. A write gets 502 after 90 seconds, and may be stored.

ClientSecretsWritten:
- If you add tokens to a running Chroma, the old server stays open until their Secret exists. The old frontends of a distributed Chroma stay open until it is ready again.
- A user who can exec into the Pod, forward its ports or change it can bypass the tokens. So can a user who can write the Secrets with the tokens.
- A token in the Secret of tokensSecret opens the whole server, even if it is also a limited token.
- A limited token gets 403 for reset, for creating or changing a tenant, and for attached functions. For the ID of another tenant's collection, it gets 404.
- A read-only token creates no database, and its get_or_create_collection returns only a collection that exists.
- Remove a token before you delete its database. Otherwise the client's requests create the database again within a minute, without its data.
- The agent creates no database during a restore, and for a minute after it. A frontend of a distributed Chroma can learn of the restore half a minute late.
- The Secret NAME-limited-tokens stays when you delete the Chroma.

SettingsOutsideLimits:
- >-
  The previews up to 3.post1 allow a sync_threshold from 2 to 4096, an ef_search and an ef_construction up to 4096, max_neighbors from 2 to 128,
  a resize_factor from 1 to 10, and a batch_size from 2 on.
- You cannot change ef_construction, or a setting of a collection from Chroma 0.x. Copy such records into a new collection.
- A Pod without the agent starts VecturaDB without this check. The plugin then sees only the tenant default_tenant.

ProductChangeAllowed:
- If you change a document through Chroma, its old sparse vector stays, even after compact.
- A key that a client removes through Chroma can return in VecturaDB, if the log is not kept, or if another program changes the log.
- After a preview later than 3.post1, DataIntact keeps the reason NotChecked.

SparseWritesUnfinished:
- The agent misses such writes if it cannot read the log of that preview. So stop your writers, and let a later preview stop cleanly before you go back.

IndexingStalled:
- Chroma can rarely overlook the last write to a collection. That write stays readable, and is indexed together with the next one.
- Separate updates can grow a record beyond 8 MiB, which stops the indexing. Delete that record.
- Large writes can exhaust the memory of a component if they go to many collections, or through more than two frontends. Raise the memory limit of that component.
- Long vectors stop the indexing of a collection with a split_threshold above 50. Copy its records into a collection with the default.
- The indexing stops if the metadata keys exceed 4 MiB, in one collection or in all collections with unindexed writes together.
- If a lost Node had the sysdb, and also a compactor or the work queue, indexing waits for up to 15 minutes.

MigrationRunning:
- If you set the earlier version again, the migration still completes, and the earlier version is then a downgrade.

MemberListPending:
- The installation never changes an existing CRD of MemberLists. If yours lacks the field member_id, update it from package/cluster/memberlist.yaml.

BucketOutdated:
- Each check compares only up to 28 collections with the bucket, so a problem in a rarely used collection can appear late.
- The check misses a loss that affects only writes that are not yet indexed. It reports a loss only if it has passed before.

AgentLostIndex:
- The plugin needs the permission to get pods/log. It notices a loss only within the last three restarts of an agent, so make backups, which compare the agents with the backup before.
- Until you restore the lost vectors, a copy from this Vald overwrites and deletes nothing. The same holds for the restore of a backup from the week after the loss.
- Vald hides a save that fails on a full volume. So if a restore needed a second attempt, look for errors in the logs of the agents.

IndexSettingsChange:
- The function undoes a manual edit of the ValdRelease, but an agent that restarts meanwhile can lose its vectors.
- A new ValdOperatorRelease with fewer agents than there are PVCs does not serve the vectors on the other PVCs.

SwitchUnconfirmed:
- A switch in two changes needs no confirmation. If one change activates the new cluster, copy the vectors before the next one deactivates the old cluster.
- A change of the settings delivery or providerConfigName also counts as a switch. A new id that leads to the same cluster does not.
- >-
  Two Valds cannot run in the same namespace of the same cluster. To switch there, set the annotation vald.vdaas.org/switch-immediately to "true".
  The function then deletes the old Vald at once, and vectors that were only in memory are lost.

OldClusterUnreachable:
- If the cluster is gone for good, set spec.managementPolicies of its Object to ["Observe"], and delete that Object.

ValdServing:
- In another cluster, the function sees no Pods. So during a rolling update, the Vald counts as ready for ten minutes for each agent that was replaced.
- It cannot see your NetworkPolicies there either. So its policy admits the namespace of a new Vald even if yours do not.
- kubectl chroma copy refuses a Vald with TLS. Even in a dry run, it lets the source index its new vectors.
