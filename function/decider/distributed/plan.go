package distributed

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
)

// A plan is what the spec asks for.
type plan struct {
	// refused says why the function cannot follow the spec. Then there are no objects.
	refused finding.Finding
	// version of Chroma. Its commit is empty when the function does not know the version.
	version chart.Version
	values  chart.Values
}

// A system is all that one reconciliation knows of a distributed Chroma. Nothing changes it.
type system struct {
	world
	plan

	// layout is the version by which the observed objects are read: the wanted one, or the newest known.
	layout chart.Version
	// objects of the plan, in the order of their tiers, and by role.
	objects          []chart.Object
	wanted           map[string]chart.Object
	postgres, bucket service
	data             dataStores
	health           *health
	repairer         *repairer
	// writes say what is in the way of writing an object.
	writes  protocol.State
	door    frontDoor
	backups backup.Backups
	restore restore.Restore
	// withoutProxy says why the frontend cannot get the proxy that the spec wants.
	withoutProxy finding.Finding
}

func newSystem(w world) (system, error) {
	s := system{world: w, plan: planOf(w), layout: newest(), wanted: map[string]chart.Object{}}
	s.postgres, s.bucket = w.services()
	s.data = dataStores{
		address: database(s.values.Postgres), bucket: s.values.S3.URL(), version: s.version,
		allowances: w.chroma.GetAnnotations(), status: &w.chroma.Status, jobs: w.jobs,
		checks: w.checks, checked: s.postgres.check.Reason == finding.CheckPassed,
	}
	if s.version.Commit != "" {
		s.layout = s.version
	}
	if s.refused.None() {
		s.values.Checksums, s.values.DatabaseIdentity = s.checksums(), s.checks.Database
		s.values.Proxy, s.withoutProxy = w.proxy()
		s.objects = s.version.Objects(s.values)
	}
	for _, object := range s.objects {
		s.wanted[object.Role] = object
	}
	in := s.input()
	var doorErr, backupsErr, restoreErr error
	s.restore, restoreErr = observeRestore(w, s.data)
	s.door, doorErr = observeFrontDoor(w, protocol.State{Input: in})
	s.backups, backupsErr = observeBackups(w, protocol.State{Input: in})
	if in.Content != nil {
		maps.Copy(in.Content, s.door.contents())
		maps.Copy(in.Content, w.clients().Contents())
		maps.Copy(in.Content, s.backups.Contents())
		maps.Copy(in.Content, s.restore.Contents())
	}
	s.writes = protocol.Observe(in)
	s.health = s.observeHealth()
	s.repairer = &repairer{
		now: w.Now, layout: s.layout, remembered: w.chroma.Status.Repairs,
		observed: w.Observed, workloads: w.workloads, pods: w.pods, obstacle: s.writes.Obstacle,
	}
	return s, errors.Join(doorErr, backupsErr, restoreErr)
}

// planOf the spec, whatever exists.
func planOf(w world) plan {
	spec := w.chroma.Spec.Distributed
	if spec == nil {
		return plan{refused: invalid("spec.distributed is required with mode distributed")}
	}
	version, known := Version(spec.Version)
	if !known {
		return plan{refused: finding.New(finding.VersionNotKnown, finding.Facts{"version": spec.Version, "versions": commits(), "current": w.current()})}
	}
	if w.XR.GetKind() == v1alpha1.KindXChroma && !w.ClaimBacked {
		return plan{version: version, refused: finding.New(finding.ClaimRequired, nil)}
	}
	values, refused := chart.Derive(w.chroma.GetName(), w.chroma.GetNamespace(), *spec, version)
	if !refused.None() {
		return plan{version: version, refused: refused}
	}
	values.ClosedByDefault, values.Restart = !w.openByDefault() && !w.followsChart(), w.restart()
	values.HasFrontDoor = w.chroma.Spec.Gateway != nil || len(w.allowFrom()) > 0 || values.ClosedByDefault
	values.Identity = chart.IdentityOf(w.chroma.Spec)
	for _, observed := range w.workloads {
		values.RunningAccounts = append(values.RunningAccounts, observed.Spec.Template.Spec.ServiceAccountName)
	}
	if values.Production != nil {
		values.Production.Security = w.Settings.Security
		values.Production.Collector = ptr.Deref(w.chroma.Spec.Telemetry, v1alpha1.Telemetry{}).OTLPEndpoint
	}
	return plan{version: version, values: values, refused: notAllowed(w.Settings.Images.Allowed, version.Images(values.Registry))}
}

func invalid(detail string) finding.Finding {
	return finding.Finding{Reason: finding.InvalidSpec, Detail: detail}
}

// current version: the one that runs, or the last that migrated the database. Empty: there was none.
func (w world) current() string {
	status := w.chroma.Status
	if status.Version != "" || len(status.VersionHistory) == 0 {
		return status.Version
	}
	return status.VersionHistory[len(status.VersionHistory)-1]
}

// notAllowed names the repositories of a version that the settings of the function do not allow.
func notAllowed(allowed image.AllowList, images []string) finding.Finding {
	var refused []string
	for _, text := range images {
		reference, err := image.Parse(text)
		if err != nil {
			return invalid(err.Error())
		}
		if !allowed.Allows(reference) {
			refused = append(refused, reference.Repository)
		}
	}
	if len(refused) == 0 {
		return finding.Finding{}
	}
	return finding.New(finding.ImageNotAllowed, finding.Facts{"repository": strings.Join(refused, ", ")})
}

// checksums of the credentials. Credentials that cannot be used now count as unchanged, so that the Pods keep running.
func (s system) checksums() chart.Checksums {
	return chart.Checksums{
		Postgres: s.checksum(s.postgres, chart.AnnotationPostgresChecksum),
		S3:       s.checksum(s.bucket, chart.AnnotationS3Checksum),
	}
}

func (s system) checksum(of service, annotation string) string {
	if len(of.secrets()) > 0 {
		return chart.CredentialsChecksum(string(s.chroma.GetUID()), of.secrets()...)
	}
	if sysdb, exists := s.workloads[chart.SysDB]; exists {
		return sysdb.Spec.Template.Annotations[annotation]
	}
	for _, commit := range slices.Sorted(maps.Keys(s.jobs)) {
		if before := s.jobs[commit].Spec.Template.Annotations[annotation]; before != "" {
			return before
		}
	}
	return ""
}
