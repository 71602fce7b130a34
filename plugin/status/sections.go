package status

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/words"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// sections have all details.
func (p printer) sections(s v1.Status) {
	p.section("Summary")
	p.line("Mode", s.Mode)
	p.access(s)
	p.line("Age", p.age(s.Created))
	p.version(s)
	p.volume(s.Volume, s.PVC)
	p.pod(s)
	p.gateway(s.Gateway)
	p.components(s.Components)
	p.stalled(s.StalledCollections)
	p.clusters(s)
	p.vald(s)
	p.backups(s.Backups)
	p.restore(s)
	p.crossplane(s.Crossplane)
	p.resources(s)
}

func (p printer) access(s v1.Status) {
	p.line("Endpoint", s.Endpoint)
	p.network(s)
	p.line("Access", s.Access)
	for _, client := range s.InvalidClients {
		p.wrapped("", "ignored: client "+client.Name+" in Secret "+client.Secret+": "+client.Problem, p.palette.Warn)
	}
	p.line("Composite", s.Composite)
}

// network leaves the lines for the manifest unwrapped, so that they can be copied.
func (p printer) network(s v1.Status) {
	if s.Network == nil {
		return
	}
	p.wrapped("Network", s.Network.Message, nil)
	if s.Network.ManifestLine == "" {
		return
	}
	p.wrapped("", "A new cluster would admit only namespace "+s.Namespace+". Unless your own NetworkPolicies select the server, "+
		"add one of these lines to spec.access:", nil)
	p.line("", "  "+s.Network.ManifestLine+"  # everyone")
	p.line("", "  allowFrom: "+chroma.AllowFromNamespace+"  # only this namespace")
}

func (p printer) version(s v1.Status) {
	if s.Image.Wanted == "" && s.Data == nil {
		return
	}
	p.section("Version")
	p.images(s)
	p.pvc(s.PVC)
	p.growth(s.Growth)
}

func (p printer) images(s v1.Status) {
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
	if s.Image.Recovery != s.Image.Running && (p.isVerbose() || s.Image.Recovery != s.Image.Wanted) {
		p.line("Recovery", s.Image.Recovery)
	}
	if s.Data != nil {
		p.line("Data", opened(*s.Data))
		if s.Data.Unknown {
			p.line("Incident", p.palette.Bad(s.Data.Incident)+"  the version of the data is unknown")
		}
	}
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
	if p.isVerbose() || policy != string(chroma.PVCRetain) {
		p.line("On deletion", policy+" the PVC")
	}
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

func (p printer) gatewayPods(gateway v1.Gateway) string {
	paint := p.palette.Good
	switch {
	case gateway.Ready == 0 && gateway.InUse:
		paint = p.palette.Bad
	case gateway.Ready < gateway.Wanted:
		paint = p.palette.Warn
	}
	return paint(fmt.Sprintf("%d/%d ready", gateway.Ready, gateway.Wanted))
}

func (p printer) gateway(gateway *v1.Gateway) {
	if gateway == nil {
		return
	}
	service := p.palette.Warn("leads to the server")
	if gateway.InUse {
		service = "leads to the gateway"
	}
	p.section("Gateway")
	p.line("Deployment", gateway.Name)
	p.line("Pods", p.gatewayPods(*gateway))
	p.line("Service", service)
	p.line("Holds", "requests for up to "+duration.HumanDuration(gateway.HoldTimeout()))
}

func (p printer) components(all []v1.Component) {
	var rows [][]terminal.Cell
	for _, component := range all {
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
			backlog = words.Count(*collection.Backlog, "write") + " not indexed"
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
		row := terminal.Plain(cluster.Name, terminal.Dash(cluster.Role), state, cmp.Or(cluster.ID, "no id yet"),
			terminal.Dash(cluster.Release), terminal.Dash(cluster.Reason), sizeOf(cluster))
		if cluster.Deployed != nil && !*cluster.Deployed {
			row[5].Paint = p.palette.Bad
		}
		rows = append(rows, row)
	}
	if len(rows) > 0 {
		p.table("Clusters", slices.Insert(rows, 0, terminal.Plain("NAME", "ROLE", "STATE", "ID", "RELEASE", "REASON", "SIZE")))
	}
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
	size := fmt.Sprintf("%s: %s CPU, %s memory", words.Count(cluster.Agents, "agent"), cluster.CPU, cluster.Memory)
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
