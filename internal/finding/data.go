package finding

// Data is the part of the table for images, and for the data that they open.
//
// <version> is the version that the spec asks for, <data> the newest one that has opened the data.
func Data() []Entry {
	keep := do("To keep the running version", "kubectl chroma upgrade apply <name> -n <namespace> --image <running>")
	allowed := advise("Choose a version that is allowed on this data: <allowed>.")
	first := advise("Change to <first> first, and wait until it is ready. The change was tested only from <first>.")
	untested := do("To allow <untested> after a backup or a volume snapshot", "kubectl chroma allow untested-upgrade <name> -n <namespace>")
	const onlyBackup = "An untested version can change the data so that only a backup brings the earlier version back."
	const chromaOnVecturaDB = "A collection without SPANN, sparse vectors and BM25 works as before. " +
		"Sparse vectors stay in the data, although Chroma does not return them. " +
		"With BM25, the Python client cannot write, and other clients leave the BM25 vectors missing or outdated."
	return []Entry{
		good(VersionAllowed, on(UpgradeBlocked), "<version> can open the data."),
		good(DowngradeAllowed, on(UpgradeBlocked), "An annotation allows <version> on data that <data> has opened.", unneeded()),
		good(ProductChangeAllowed, on(UpgradeBlocked), "Chroma runs on data that VecturaDB has opened. Do not write with Chroma to collections with sparse vectors or BM25.",
			unneeded()).
			because("Chroma 1.5.9 cannot read SPANN collections. " + chromaOnVecturaDB),
		good(UntestedUpgradeAllowed, on(UpgradeBlocked), "An annotation allows <version>, which was never tested on data that <data> has opened.", unneeded()).
			because(onlyBackup),
		problem(Downgrade, on(UpgradeBlocked), "Downgrade refused: this data was opened by <data>, newer than <version>.",
			do("To allow it", "kubectl chroma allow downgrade <name> -n <namespace>"),
			keep),
		problem(DowngradeChangesFormat, on(UpgradeBlocked), "Downgrade refused: this data was opened by <data>, and <version> uses another data format.",
			do("To allow it", "kubectl chroma allow format-downgrade <name> -n <namespace>"),
			keep).
			because("If you have a backup from before the upgrade, restore it instead of allowing the downgrade."),
		problem(ProductChange, on(UpgradeBlocked), "Change to Chroma refused: <data> opened this data last. Chroma 1.5.9 cannot read SPANN collections and "+
			"sparse vectors. Writes to collections with BM25 fail or lose vectors.",
			do("To allow it", "kubectl chroma allow product-change <name> -n <namespace>"),
			keep).
			because(chromaOnVecturaDB),
		problem(ProductChangeNotKnown, on(UpgradeBlocked), "Change refused: <version> was never tested on data that <data> has opened.",
			first, untested, allowed, keep).
			because(onlyBackup),
		problem(UpgradeNotKnown, on(UpgradeBlocked), "Upgrade refused: <version> was never tested on data that <data> has opened.",
			first, untested, allowed, keep).
			because(onlyBackup),
		problem(SettingsOutsideLimits, on(UpgradeBlocked), "Change refused: <version> cannot serve the settings of some collections.",
			do("Correct the collections. Then, to try again", "kubectl chroma restart <retry> -n <namespace>"),
			advise("Start <no-server> with an image of Chroma first. Correct the collections, and change the image again."),
			keep).
			because("The first previews of VecturaDB limit the settings of the vector index. A collection outside a limit fails its requests, and its " +
				"database cannot be listed. The agent refuses before the new server opens the data, and the last server starts again."),
		problem(SparseWritesUnfinished, on(UpgradeBlocked), "Change refused: <version> would crash on unfinished writes with sparse vectors.",
			do("Stop your writers, and query each of these collections while VecturaDB runs. Then, to try again",
				"kubectl chroma restart <retry> -n <namespace>"),
			advise("Start <no-server> with its last image of VecturaDB first. Query each of these collections, and change the image again."),
			keep).
			because("VecturaDB stopped during these writes, and finishes them when a client uses the collection. The agent cannot finish " +
				"them in a data format that it does not know. It refuses before Chroma opens the data, and the last server starts again."),
		problem(DataFormatUnknown, on(), "Restore to a second, erasure, the guard against inherited data and the protection against power failures may end: "+
			"this release does not know the data format of <version>.",
			advise("Update function-chroma, or take snapshots of the volume.")).
			because("They continue if the server keeps the tables and files that the agent knows. The condition DataIntact says so once the server runs."),
		problem(BackupsAtRisk, on(), "If <version> has changed the data format, backups read the records through the API. "+
			"They then cannot restore to a second.",
			do("To try a backup once the server runs", "kubectl chroma backup create <name> -n <namespace>")),
		problem(DataVersionUnknown, on(UpgradeBlocked), "It is unknown which version opened this data (incident <incident>). Until you declare the version, the function does not start or replace the server.",
			do("The last known product is <other-product>. To find and declare a version of <other-product>", "kubectl chroma incident show <name> -n <namespace>"),
			do("To find the version and declare it", "kubectl chroma incident show <name> -n <namespace>")).
			because("An image without a known version may have run, or the PVC has no readable version record."),
		problem(VersionRecordNewer, on(ServerReady, UpgradeBlocked), "A newer version of the function wrote the version record of this data. The installed version does not change this Chroma.",
			do("Install the newer version of the function again. To see the installed one", "kubectl chroma version")),
		problem(ImageInvalid, on(UpgradeBlocked), `The image "<image>" is not a valid image reference.`,
			advise("Use a reference like docker.io/chromadb/chroma:1.5.9."),
			keep),
		problem(ImageNotAllowed, on(UpgradeBlocked), "The repository <repository> is not allowed on this cluster.",
			advise("Use an allowed repository, or ask an administrator to add it to images.allowed in the installation's settings (the chart's value input, or install --input)."),
			keep),
		problem(ImageWithoutVersion, on(UpgradeBlocked), "The image <image> has no exact version, so the function cannot protect the data.",
			advise("Use a tag like <example>. A digest may follow."),
			keep),
		problem(VersionNotSupported, on(UpgradeBlocked), "<version> is not supported. Use Chroma 1.0.0 or later.", keep).
			because("Only the servers of 0.x are not supported: Chroma 1.x opens and migrates a folder of 0.4 to 0.6. " +
				"Chroma 0.3 stores its data in Parquet files. Migrate those with Chroma's own tools first."),
		problem(UnknownProduct, on(UpgradeBlocked), "The function does not know whether <repository> contains Chroma or VecturaDB.",
			do("To set spec.product to chroma or vecturadb", "kubectl patch chroma <name> -n <namespace> --type=merge -p", `{"spec":{"product":"PRODUCT"}}`),
			keep),
		problem(ProductMismatch, on(UpgradeBlocked), "spec.product is <product>, but <repository> contains <contains>.",
			do("To remove spec.product", "kubectl patch chroma <name> -n <namespace> --type=merge -p", `{"spec":{"product":null}}`),
			keep),
	}
}
