package finding

import chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"

// Data is the part of the table for images, and for the data that they open.
//
// <version> is the version that the spec asks for, <data> the newest one that has opened the data.
func Data() []Entry {
	keep := keepImage("To keep the running version")
	allowed := advise("Choose a version that is allowed on this data: <allowed>.").inGeneral("Choose a version that is allowed on this data.")
	first := advise("Change to <first> first, and wait until it is ready. The change was tested only from <first>.").
		inGeneral("Change to the version in the message first, and wait until it is ready. The change was tested only from that version.")
	untested := allow("To allow <untested> after a backup or a volume snapshot", "untested-upgrade", chroma.AnnotationAllowUntestedUpgrade,
		`the version to allow, like "1.0.0-preview.10"`).inGeneral("To allow the wanted version after a backup or a volume snapshot")
	const unreadable = "Chroma 1.5.9 cannot read SPANN collections and sparse vectors. Writes to collections with BM25 fail or lose vectors."
	const neverTested = "<version> was never tested on data that <data> has opened."
	const onlyBackup = "An untested version can change the data so that only a backup brings the earlier version back."
	const chromaOnVecturaDB = "A collection without SPANN, sparse vectors and BM25 works as before. " +
		"Sparse vectors stay in the data, although Chroma does not return them. " +
		"With BM25, the Python client cannot write, and other clients leave the BM25 vectors missing or outdated."
	return []Entry{
		good(VersionAllowed, on(UpgradeBlocked), "<version> can open the data.").inGeneral("The wanted version can open the data."),
		good(DowngradeAllowed, on(UpgradeBlocked), "An annotation allows <version> on data that <data> has opened.", unneeded()).
			inGeneral("An annotation allows the wanted version on data that another version has opened."),
		good(ProductChangeAllowed, on(UpgradeBlocked),
			"Chroma runs on data that VecturaDB has opened. Do not write with Chroma to collections with sparse vectors or BM25.",
			unneeded()).
			because("Chroma 1.5.9 cannot read SPANN collections. " + chromaOnVecturaDB),
		good(UntestedUpgradeAllowed, on(UpgradeBlocked), "An annotation allows <version>, which was never tested on data that <data> has opened.", unneeded()).
			inGeneral("An annotation allows the wanted version, which was never tested on data that another version has opened.").
			because(onlyBackup),
		problem(Downgrade, on(UpgradeBlocked), "Downgrade refused: this data was opened by <data>, newer than <version>.",
			allow("To allow it", "downgrade", chroma.AnnotationAllowDowngrade, `"true"`),
			keep).at("spec.image").
			inGeneral("Downgrade refused: this data was opened by another version, newer than the wanted version.").
			risks("This data was opened by <data>, newer than <version>."),
		problem(DowngradeChangesFormat, on(UpgradeBlocked), "Downgrade refused: this data was opened by <data>, and <version> uses another data format.",
			allow("To allow it", "format-downgrade", chroma.AnnotationAllowFormatDowngrade, `the version to allow, like "1.4.1"`),
			keep).at("spec.image").
			inGeneral("Downgrade refused: this data was opened by another version, and the wanted version uses another data format.").
			risks("This data was opened by <data>, and <version> uses another data format.").
			because("If you have a backup from before the upgrade, restore it instead of allowing the downgrade."),
		problem(ProductChange, on(UpgradeBlocked), "Change to Chroma refused: <data> opened this data last. "+unreadable,
			allow("To allow it", "product-change", chroma.AnnotationAllowProductChange, `"true"`),
			keep).at("spec.image").
			inGeneral("Change to Chroma refused: another version opened this data last. " + unreadable).
			risks("<data> opened this data last. " + unreadable).
			because(chromaOnVecturaDB),
		problem(ProductChangeNotKnown, on(UpgradeBlocked), "Change refused: <version> was never tested on data that <data> has opened.",
			first, untested, allowed, keep).at("spec.image").
			inGeneral("Change refused: the wanted version was never tested on data that another version has opened.").
			risks(neverTested).because(onlyBackup),
		problem(UpgradeNotKnown, on(UpgradeBlocked), "Upgrade refused: <version> was never tested on data that <data> has opened.",
			first, untested, allowed, keep).
			inGeneral("Upgrade refused: the wanted version was never tested on data that another version has opened.").
			risks(neverTested).because(onlyBackup),
		problem(SettingsOutsideLimits, on(UpgradeBlocked), "Change refused: <version> cannot serve the settings of some collections.",
			advise("Correct the collections.").then(do("Then, to try again", "kubectl chroma restart <name> -n <namespace>")).when(CanRetry),
			advise("Start the server with an image of Chroma first. Correct the collections, and change the image again.").when(NeverServed),
			keep).
			inGeneral("Change refused: the wanted version cannot serve the settings of some collections.").
			because("The first previews of VecturaDB limit the settings of the vector index. A collection outside a limit fails its requests, and its " +
				"database cannot be listed. The agent refuses before the new server opens the data, and the last server starts again."),
		problem(SparseWritesUnfinished, on(UpgradeBlocked), "Change refused: <version> would crash on unfinished writes with sparse vectors.",
			advise("Stop your writers, and query each of these collections while VecturaDB runs.").
				then(do("Then, to try again", "kubectl chroma restart <name> -n <namespace>")).when(CanRetry),
			advise("Start the Chroma with its last image of VecturaDB first. Query each of these collections, and change the image again.").when(NeverServed),
			keep).
			inGeneral("Change refused: the wanted version would crash on unfinished writes with sparse vectors.").
			because("VecturaDB stopped during these writes, and finishes them when a client uses the collection. The agent cannot finish " +
				"them in a data format that it does not know. It refuses before Chroma opens the data, and the last server starts again."),
		problem(TuningNotUndone, on(UpgradeBlocked), "Change refused: the agent cannot undo its tuning for <version>.",
			advise("If the volume lacks space, raise spec.storage.size.").
				then(do("Then, to try again", "kubectl chroma restart <name> -n <namespace>")).when(CanRetry),
			advise("Start the server with its last image first. Raise spec.storage.size, and change the image again.").when(NeverServed),
			keep).
			inGeneral("Change refused: the agent cannot undo its tuning for the wanted version.").
			because("A version that this release does not know can need Chroma's full-text index, which takes several times the space of the " +
				"documents. The agent refuses before the new server opens the data, and the last server starts again."),
		problem(DataFormatUnknown, on(), "Restore to a second, erasure, the guard against inherited data and the protection against power failures may end: "+
			"this release does not know the data format of <version>.",
			advise("Update function-chroma, or take snapshots of the volume.")).at("spec.image").
			inGeneral("Restore to a second, erasure, the guard against inherited data and the protection against power failures may end: " +
				"this release does not know the data format of the wanted version.").
			because("They continue if the server keeps the tables and files that the agent knows. The condition DataIntact says so once the server runs."),
		problem(BackupsAtRisk, on(), "If <version> has changed the data format, backups read the records through the API. "+
			"They then cannot restore to a second.",
			do("To try a backup once the server runs", "kubectl chroma backup create <name> -n <namespace>")).at("spec.backup").
			inGeneral("If the wanted version has changed the data format, backups read the records through the API. They then cannot restore to a second."),
		problem(DataVersionUnknown, on(UpgradeBlocked),
			"It is unknown which version opened this data (incident <incident>). Until you declare the version, the function does not start or replace the server.",
			advise("The last known product is <other-product>.").then(do("To find and declare a version of <other-product>",
				"kubectl chroma incident show <name> -n <namespace>")).inGeneral("To find the version and declare it"),
			do("To find the version and declare it", "kubectl chroma incident show <name> -n <namespace>")).
			inGeneral("It is unknown which version opened this data. Until you declare the version, the function does not start or replace the server.").
			because("An image without a known version may have run, or the PVC has no readable version record."),
		problem(VersionRecordNewer, on(ServerReady, UpgradeBlocked),
			"A newer version of the function wrote the version record of this data. The installed version does not change this Chroma.",
			advise("Install the newer version of the function again.").then(do("To see the installed one", "kubectl chroma version"))),
		problem(ImageInvalid, on(UpgradeBlocked), `The image "<image>" is not a valid image reference.`,
			advise("Use a reference like docker.io/chromadb/chroma:1.5.9."),
			keep).at("spec.image").
			inGeneral("The image is not a valid image reference."),
		problem(ImageNotAllowed, on(UpgradeBlocked), "The repository <repository> is not allowed on this cluster.",
			advise("Use an allowed repository, "+
				"or ask an administrator to add it to images.allowed in the installation's settings (the chart's value input, or install --input)."),
			keep).at("spec.image"),
		problem(ImageWithoutVersion, on(UpgradeBlocked), "The image <image> has no exact version, so the function cannot protect the data.",
			advise("Use a tag like <example>. A digest may follow.").inGeneral("Use a tag like 1.5.9. A digest may follow."),
			keep).at("spec.image"),
		problem(VersionNotSupported, on(UpgradeBlocked), "<version> is not supported. Use Chroma 1.0.0 or later.", keep).at("spec.image").
			inGeneral("The wanted version is not supported. Use Chroma 1.0.0 or later.").
			because("Only the servers of 0.x are not supported: Chroma 1.x opens and migrates a folder of 0.4 to 0.6. " +
				"Chroma 0.3 stores its data in Parquet files. Migrate those with Chroma's own tools first."),
		problem(UnknownProduct, on(UpgradeBlocked), "The function does not know whether <repository> contains Chroma or VecturaDB.",
			patch("To set spec.product to chroma or vecturadb", `{"product":"PRODUCT"}`),
			keep).at("spec.image").
			inGeneral("The function does not know whether the repository contains Chroma or VecturaDB."),
		problem(ProductMismatch, on(UpgradeBlocked), "spec.product is <product>, but <repository> contains <contains>.",
			patch("To remove spec.product", `{"product":null}`),
			keep).
			inGeneral("spec.product names another product than the repository contains."),
	}
}
