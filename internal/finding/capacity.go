package finding

// Capacity is the part of the table for the space and the memory of a single-node Chroma.
//
// <size> and <limit> are the present ones. <more-space> and <more-memory> would be enough.
func Capacity() []Entry {
	of := on(CapacityAvailable)
	const deleteRecords = "Delete records or collections that you no longer need."
	moveData := advise("The StorageClass cannot expand this volume.").
		then(do("Stop your writers, and move the data to a larger one through a backup",
			"kubectl patch chroma <name> -n <namespace> --type=merge -p "+`{"spec":{"storage":{"size":"<more-space>"}}} && `+
				backUpNow+" && kubectl chroma restore latest --into <name> -n <namespace> --replace")).when(FixedPVC, HasRepository).
		inGeneral("If the StorageClass cannot expand the volume, stop your writers, and move the data to a larger one through a backup")
	expandOffline := do("If the driver expands only volumes that are not in use, stop the server until it has finished",
		"kubectl chroma hibernate <name> -n <namespace> --wait && "+
			"kubectl wait chroma/<name> -n <namespace> --for=condition=CapacityAvailable --timeout=10m ; kubectl chroma wake <name> -n <namespace>").
		when(StuckPVC)
	askForLess := patch("To ask for less", `{"storage":{"size":"<less-space>"}}`).inGeneral("If the driver cannot provide the size in the spec, ask for less")
	raiseMaxSize := patch("To let the volume grow", `{"storage":{"maxSize":"<more-space>"}}`).when(HasCeiling).unless(FixedPVC)
	raiseMaxMemory := patch("To let the memory grow, which restarts the server", `{"maxMemory":"<more-memory>"}`).when(HasCeiling)
	return []Entry{
		good(EnoughCapacity, of, "The server has enough space and memory."),
		waiting(VolumeGrowing, of, "PVC <pvc> grows from <size> to <more-space>.",
			do("If this lasts, see why", "kubectl describe pvc <pvc> -n <namespace>")).inGeneral("The PVC grows."),
		waiting(MemoryGrowing, of, "The memory limit grows to <limit>, which restarts the server.").
			inGeneral("The memory limit grows, which restarts the server."),
		waiting(FreeingDeletedData, of, "The server restarts, because Chroma keeps the memory and the space of deleted data until then.").
			because("The function does this only when the memory or the volume runs short, and at most once in ten minutes."),
		problem(VolumeFull, of, "PVC <pvc> is full, so the server refuses additions and updates. Reads, deletions and backups go on.",
			do("The volume is being enlarged. If that lasts, see why", "kubectl describe pvc <pvc> -n <namespace>").when(GrowingPVC).
				inGeneral("If the volume is already being enlarged, and that takes long, see why"),
			advise("Make room on the disk of PVC <pvc>, on Node <node>, or enlarge that disk. Additions then work again by themselves. "+
				"A larger PVC would change nothing.").when(SharedDisk).
				inGeneral("If the volume shares its disk, free space on that disk, or enlarge it. Additions then work again by themselves."),
			expandOffline, askForLess, raiseMaxSize,
			patch("To enlarge the volume", `{"storage":{"size":"<more-space>"}}`).unless(FixedPVC, HasCeiling),
			moveData, advise(deleteRecords+" Additions then work again by themselves."),
			advise("To give up backups and the protection against power failures instead, remove spec.backup and set spec.storage.keepLog to false.").
				then(do("To restart the server", "kubectl chroma restart <name> -n <namespace>")).unless(LogNotKept)).
			because("The agent has already shortened the history. It keeps a tenth of the volume free, at most 4 GiB, so that Chroma can save its indexes. " +
				"On a Node's own disk, it also keeps the space free below which the kubelet would evict Pods."),
		problem(VolumeAtCeiling, of, "More than two thirds of PVC <pvc> are used, and it has reached spec.storage.maxSize.",
			raiseMaxSize, moveData, advise(deleteRecords)).at("spec.storage.maxSize"),
		problem(VolumeCannotGrow, of, "PVC <pvc> needs to grow, but cannot.",
			moveData, expandOffline, askForLess,
			advise("The server keeps running with its last size. Correct the cause, like a quota or a full storage pool.").
				then(do("To see the PVC", "kubectl describe pvc <pvc> -n <namespace>"))),
		problem(MemoryAtCeiling, of, "The server needs more memory, and has reached spec.maxMemory.", raiseMaxMemory).at("spec.maxMemory"),
		problem(MemoryCannotGrow, of, "The server needs <more-memory> of memory instead of <limit>, but a larger Pod cannot start.",
			advise("The server runs with its last size. Raise the quota or the LimitRange, or add a larger Node. The function tries again by itself.").
				then(do("To see the largest collections meanwhile", "kubectl chroma status <name> -n <namespace> --verbose")),
			editSpec("To try at once, raise the request and the limit yourself. If no Node has room, the server then stays down. To do that")).
			inGeneral("The server needs more memory than its limit, but a larger Pod cannot start.").
			because("The namespace allows no larger limit, or no Node had room for it. After a Pod that found no Node, the next try waits for six hours, " +
				"because each try interrupts the server. After a kill, the function tries half of the step at once."),
		problem(RecentlyKilled, of, "The server ran out of memory, and was killed at <time>.",
			raiseMaxMemory,
			patch("To raise the memory limit, which restarts the server", `{"resources":{"limits":{"memory":"<more-memory>"}}}`).unless(HasCeiling)).
			inGeneral("The server ran out of memory, and was killed.").
			because("The warning ends after an hour, or with a larger limit. With spec.maxMemory, the limit grows by itself."),
	}
}
