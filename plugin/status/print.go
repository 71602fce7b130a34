package status

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

const labelWidth = 12

// printer of one status as text.
type printer struct {
	out     *strings.Builder
	palette terminal.Palette
	now     time.Time
	width   int
	verbose bool
}

// newPrinter for lines of a width.
func newPrinter(width int, palette terminal.Palette, now time.Time, verbose bool) printer {
	const narrowest = 40
	if width < narrowest {
		width = terminal.DefaultWidth
	}
	return printer{palette: palette, now: now, width: width, verbose: verbose}
}

// body of a status: everything but what to do.
func (p printer) body(s v1.Status) string {
	p.out = &strings.Builder{}
	p.head(s)
	p.section("Summary")
	p.line("Mode", s.Mode)
	p.line("Endpoint", s.Endpoint)
	p.line("Access", s.Access)
	for _, client := range s.InvalidClients {
		for _, line := range terminal.Wrap("ignored: client "+client.Name+" in Secret "+client.Secret+": "+client.Problem, p.width-labelWidth-3) {
			p.line("", p.palette.Warn(line))
		}
	}
	p.line("Composite", s.Composite)
	p.line("Age", p.age(s.Created))
	p.version(s)
	p.volume(s.Volume)
	p.pod(s)
	p.gateway(s.Gateway)
	p.components(s)
	p.stalled(s.StalledCollections)
	p.clusters(s)
	p.vald(s)
	p.backups(s.Backups)
	p.restore(s)
	if p.verbose {
		p.crossplane(s.Crossplane)
		p.resources(s)
	}
	p.conditions(s)
	p.events(s)
	if len(s.Notes) > 0 {
		p.section("Notes")
		for _, note := range s.Notes {
			p.text("  ", note)
		}
	}
	return p.out.String()
}

// foot of a status: what to do.
func (p printer) foot(s v1.Status) string { return p.palette.Steps(s.NextSteps, p.width) }

func (p printer) head(s v1.Status) {
	paint := severity(p.palette, s.Attention)
	fmt.Fprintf(p.out, "%s  %s\n", p.palette.Strong(fmt.Sprintf("%s %s/%s", s.Of, s.Namespace, s.Name)), paint(headerState(s)))
	p.text("  ", s.Headline)
}

// headerState returns the phase. The phase Completed of a Vald only means that Helm has deployed it, so the header adds if it is down.
func headerState(s v1.Status) string {
	isDown := live.Find(s.Conditions, string(finding.ServerReady)).Status == statusFalse
	if s.Phase == string(valdv1.PhaseCompleted) && isDown {
		return s.Phase + ", not ready"
	}
	return terminal.Dash(s.Phase)
}

func (p printer) section(title string) { fmt.Fprintf(p.out, "\n%s\n", p.palette.Strong(title)) }

// line with a label. Nothing is printed for an unknown value.
func (p printer) line(label, value string) {
	if value != "" {
		fmt.Fprintf(p.out, "  %s %s\n", p.palette.Faint(terminal.Pad(label, labelWidth)), value)
	}
}

func (p printer) text(indent, text string) {
	for _, line := range terminal.Wrap(text, p.width-len(indent)) {
		fmt.Fprintf(p.out, "%s%s\n", indent, line)
	}
}

// table of a section.
func (p printer) table(title string, rows [][]terminal.Cell) {
	if len(rows) == 0 {
		return
	}
	p.section(title)
	for _, row := range rows {
		row[0].Text = "  " + row[0].Text
	}
	_ = terminal.Table(p.out, rows) // A strings.Builder takes everything.
}

func (p printer) version(s v1.Status) {
	if s.Image.Wanted == "" && s.Data == nil {
		return
	}
	p.section("Version")
	wanted := s.Image.Wanted
	if blocked := latest(s, string(finding.UpgradeBlocked)); blocked.Status == statusTrue && wanted != s.Image.Running {
		wanted += "  " + p.palette.Bad("blocked: "+blocked.Reason)
	}
	p.line("Wanted", wanted)
	running := s.Image.Running
	if s.Pod != nil && s.Pod.Phase == string(corev1.PodPending) {
		running = "nothing"
	}
	p.line("Running", running)
	if s.Image.Recovery != s.Image.Running {
		p.line("Recovery", s.Image.Recovery)
	}
	if s.Data != nil {
		p.line("Data", opened(*s.Data))
		if s.Data.Unknown {
			p.line("Incident", p.palette.Bad(s.Data.Incident)+"  the version of the data is unknown")
		}
	}
	p.pvc(s.PVC)
}

// opened says which versions have opened the data.
func opened(data v1.Data) string {
	if data.Version == "" {
		return ""
	}
	title := func(product string) string { return compatibility.Title(chroma.Product(product)) }
	text := "opened by " + title(data.Product) + " " + data.Version
	if data.Ahead {
		text = title(data.Product) + " " + data.Version + " is recorded, but was not ready yet"
	}
	if data.Format != "" {
		text += ", data format " + data.Format
	}
	var others []string
	for product, version := range data.Versions {
		if product != data.Product {
			others = append(others, title(product)+" "+version)
		}
	}
	if len(others) > 0 {
		slices.Sort(others)
		text += "; earlier by " + strings.Join(others, ", ")
	}
	return text
}

func (p printer) pvc(pvc *v1.PVC) {
	if pvc == nil {
		return
	}
	state := pvc.Phase
	switch {
	case pvc.Unreadable != "":
		state = p.palette.Warn("cannot be read")
	case pvc.Missing:
		state = p.palette.Bad("does not exist") + "  UID " + pvc.UID
	case pvc.Deleting:
		state = p.palette.Bad("is being deleted")
	}
	size := pvc.Requested
	if pvc.Capacity != "" && pvc.Capacity != pvc.Requested {
		size = pvc.Capacity + ", " + pvc.Requested + " requested"
	}
	p.line("PVC", strings.Join(slices.DeleteFunc([]string{pvc.Name, state, size, pvc.StorageClass}, func(part string) bool { return part == "" }), "  "))
	policy := pvc.Policy
	if pvc.PolicyInEffect != "" && pvc.PolicyInEffect != pvc.Policy {
		policy = pvc.PolicyInEffect + "  " + p.palette.Warn(pvc.Policy+" is not in effect yet")
	}
	p.line("On deletion", policy+" the PVC")
}

func (p printer) pod(s v1.Status) {
	if s.Mode != string(chroma.ModeSingleNode) || s.Pod == nil && s.PVC == nil {
		return
	}
	p.section("Pod")
	if s.Pod == nil {
		fmt.Fprintln(p.out, "  "+p.palette.Warn("There is no Pod."))
		return
	}
	if s.Pod.Unreadable != "" {
		p.line("Name", s.Pod.Name+"  "+p.palette.Warn("cannot be read"))
		return
	}
	state := p.podState(*s.Pod)
	p.line("Name", s.Pod.Name)
	p.line("State", s.Pod.Phase+", "+state.Paint(state.Text))
	p.line("Agent", work(s.Pod.Progress))
	p.line("Node", s.Pod.Node)
	if s.Pod.Restarts > 0 {
		p.line("Restarts", p.palette.Warn(strconv.FormatInt(s.Pod.Restarts, 10)))
	}
	p.line("Age", p.age(s.Pod.Created))
}

func (p printer) podState(pod v1.Pod) terminal.Cell {
	switch {
	case pod.Deleting:
		return terminal.Cell{Text: "stopping", Paint: p.palette.Warn}
	case pod.State != "":
		return terminal.Cell{Text: pod.State, Paint: p.palette.Bad}
	case !pod.Ready:
		return terminal.Cell{Text: "not ready", Paint: p.palette.Warn}
	}
	return terminal.Cell{Text: "ready", Paint: p.palette.Good}
}

func (p printer) gateway(gateway *v1.Gateway) {
	if gateway == nil {
		return
	}
	paint := p.palette.Good
	switch {
	case gateway.Ready == 0 && gateway.InUse:
		paint = p.palette.Bad
	case gateway.Ready < gateway.Wanted:
		paint = p.palette.Warn
	}
	service := p.palette.Warn("leads to the server")
	if gateway.InUse {
		service = "leads to the gateway"
	}
	p.section("Gateway")
	p.line("Deployment", gateway.Name)
	p.line("Pods", paint(fmt.Sprintf("%d/%d ready", gateway.Ready, gateway.Wanted)))
	p.line("Service", service)
	p.line("Holds", "requests for up to "+duration.HumanDuration(gateway.HoldTimeout()))
}

func (p printer) components(s v1.Status) {
	var rows [][]terminal.Cell
	for _, component := range s.Components {
		row := terminal.Plain(component.Tier, component.Name, fmt.Sprintf("%d/%d", component.Ready, component.Wanted))
		row[2].Paint = p.palette.Good
		if component.Ready < component.Wanted {
			row[2].Paint = p.palette.Warn
		}
		if component.Members != nil {
			row = append(row, terminal.Plain(fmt.Sprintf("%d in the MemberList", *component.Members))...)
		}
		rows = append(rows, row)
	}
	p.table("Components", rows)
}

func (p printer) stalled(collections []v1.StalledCollection) {
	var rows [][]terminal.Cell
	for _, collection := range collections {
		name, backlog := "unknown name", "unknown backlog"
		if collection.Name != "" {
			name = collection.Tenant + "/" + collection.Database + "/" + collection.Name
		}
		if collection.Backlog != nil {
			backlog = fmt.Sprintf("%d writes not indexed", *collection.Backlog)
		}
		rows = append(rows, terminal.Plain(collection.ID, name, backlog))
	}
	p.table("Stalled collections", rows)
}

func (p printer) clusters(s v1.Status) {
	var rows [][]terminal.Cell
	for _, cluster := range s.Clusters {
		state := "not active"
		switch {
		case cluster.Old:
			state = "old"
		case cluster.Active:
			state = "active"
		}
		row := terminal.Plain(cluster.Name, terminal.Dash(cluster.Role), state, cmp.Or(cluster.ID, "no id yet"), terminal.Dash(cluster.Release), terminal.Dash(cluster.Reason), sizeOf(cluster))
		if cluster.Deployed != nil && !*cluster.Deployed {
			row[5].Paint = p.palette.Bad
		}
		rows = append(rows, row)
	}
	p.table("Clusters", rows)
	for _, cluster := range s.Clusters {
		if cluster.HeldChange != "" {
			p.line("Held change", p.palette.Warn(cluster.HeldChange)+" in "+cluster.Name)
		}
	}
}

// sizeOf the agents of a cluster.
func sizeOf(cluster v1.Cluster) string {
	if cluster.Agents == 0 {
		return ""
	}
	size := fmt.Sprintf("%d agents: %s CPU, %s memory", cluster.Agents, cluster.CPU, cluster.Memory)
	if cluster.Volume != "" {
		size += ", " + cluster.Volume + " volume"
	}
	return size
}

func (p printer) resources(s v1.Status) {
	var rows [][]terminal.Cell
	for _, resource := range s.Resources {
		rows = append(rows, terminal.Plain(resource.Object, resource.State))
	}
	p.table("Composed resources", rows)
}

func (p printer) crossplane(of v1.Crossplane) {
	p.section("Crossplane")
	p.line("Composition", of.Composition)
	p.line("Revision", of.Revision)
	if of.Function != nil {
		p.line("Function", of.Function.Name+"  Healthy="+cmp.Or(of.Function.Healthy, statusUnknown))
		p.line("Package", of.Function.Package)
	}
}

// severity is the colour of a reason: red if it lasts until a user acts.
func severity(palette terminal.Palette, reason string) func(string) string {
	switch {
	case reason == "":
		return palette.Good
	case finding.Lookup(finding.Reason(reason)).Level == finding.Problem:
		return palette.Bad
	}
	return palette.Warn
}

func (p printer) age(created string) string { return age(p.now, created) }

// age like "5m", empty for an unknown time.
func age(now time.Time, created string) string {
	at, err := time.Parse(time.RFC3339, created)
	if err != nil {
		return ""
	}
	return duration.HumanDuration(now.Sub(at))
}
