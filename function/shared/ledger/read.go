package ledger

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// FromAnnotations reads the record of a PVC from its annotations.
//
// Without a record, a PVC that this function created is empty: the function writes the record before it creates a Pod.
// For any other PVC without a record of its own, the version is unknown. It is also unknown if a part of the record
// cannot be read.
func FromAnnotations(pvcUID string, annotations map[string]string) Record {
	value := func(key string) string { return strings.TrimSpace(annotations[key]) } // Users edit these manually.
	written := text{
		number:        value(v1alpha1.AnnotationDataRecord),
		schema:        value(v1alpha1.AnnotationDataSchema),
		version:       value(v1alpha1.AnnotationDataVersion),
		product:       strings.ToLower(value(v1alpha1.AnnotationDataProduct)),
		versions:      strings.ToLower(value(v1alpha1.AnnotationDataVersions)),
		ahead:         value(v1alpha1.AnnotationDataAhead),
		incident:      value(v1alpha1.AnnotationDataVersionUnknown),
		settled:       value(v1alpha1.AnnotationDataIncidentsSettled),
		recoveryImage: value(v1alpha1.AnnotationRecoveryImage),
	}
	return written.read(pvcUID, annotations[v1alpha1.AnnotationCreatedFor] != "")
}

// FromStatus reads the record in the status of a Chroma. It is nil when the status has none.
func FromStatus(status v1alpha1.ChromaStatus) *Record {
	if status.DataRecord == "" {
		return nil
	}
	written := text{
		number:        status.DataRecord,
		version:       status.DataVersion,
		product:       string(status.DataProduct),
		versions:      writeVersions(status.DataVersions),
		ahead:         writeProducts(status.DataAhead),
		incident:      status.DataVersionUnknownIncident,
		settled:       strings.Join(status.DataIncidentsSettled, ","),
		recoveryImage: status.RecoveryImage,
	}
	if status.DataSchema != 0 {
		written.schema = strconv.FormatInt(status.DataSchema, 10)
	}
	if status.DataVersionUnknown && written.incident == "" {
		written.incident = "?" // Not a code: read derives one.
	}
	pvcUID, _, ok := parseNumber(status.DataRecord)
	if !ok {
		pvcUID = status.PVCUID
	}
	record := written.read(pvcUID, true)
	return &record
}

// text is a record as it is written.
type text struct {
	number, schema, version, product, versions, ahead, incident, settled, recoveryImage string
}

// read the text as the record of a PVC. created says that the function created the PVC, so that no record means no
// data.
func (t text) read(pvcUID string, created bool) Record {
	r := Record{PVCUID: pvcUID, Schema: Schema, RecoveryImage: t.recoveryImage}
	uid, serial, numbered := parseNumber(t.number)
	if uid == pvcUID {
		r.Serial = serial // A restored PVC has the record of another one. Any later record of its own counts instead.
	}
	schema, known := parseSchema(t.schema)
	r.Schema = max(schema, Schema)
	complete := t.readVersions(&r)
	r.Settled = slices.DeleteFunc(split(t.settled), func(code string) bool { return !isCode(code) })
	for _, product := range split(t.ahead) {
		if _, known := r.Versions[v1alpha1.Product(product)]; known {
			r.setAhead(v1alpha1.Product(product), true)
		}
	}
	if isCode(t.incident) {
		r.Unknown, r.Incident = true, t.incident
	}
	switch {
	case r.Newer():
		return r
	case !numbered && t.number != "", !known, !complete, !r.Unknown && t.incident != "",
		// A record that was ever changed names a version or an incident.
		r.Empty() && (!created || serial > 0),
		// A record of this function lists its versions. Without the list, the versions of other products are lost.
		!r.Unknown && t.number+t.schema != "" && t.version != "" && t.versions == "":
		return t.unreadable(r)
	}
	return r
}

// unreadable returns the record as unknown, with an incident that depends on everything that is written.
func (t text) unreadable(r Record) Record {
	r.Unknown = true
	written := digest("record", r.PVCUID, t.number, t.schema, t.version, t.product, t.versions, t.ahead, t.incident,
		t.settled, t.recoveryImage)
	r.Incident = lostAfter(t.incident) + code(written, r.Serial)
	return r
}

// readVersions reads the highest versions and the last product, and says whether all of it could be read.
func (t text) readVersions(r *Record) bool {
	entries, last := split(t.versions), t.product
	if t.version+t.versions != "" && last == "" {
		last = string(v1alpha1.ProductChroma) // The original operator wrote no product before it knew of a second one.
	}
	if t.version != "" {
		entries = append(entries, last+"="+t.version)
	}
	complete := true
	for _, entry := range entries {
		product, number, _ := strings.Cut(entry, "=")
		version, err := parseVersion(v1alpha1.Product(product), number)
		if err != nil {
			complete = false
			continue
		}
		r.raise(version)
	}
	_, known := r.Versions[v1alpha1.Product(last)]
	// An incident can be an image without a version, whose product is known.
	incident := t.version == "" && isCode(t.incident) &&
		(last == string(v1alpha1.ProductChroma) || last == string(v1alpha1.ProductVecturaDB))
	if known || incident || last == "" {
		r.Last = v1alpha1.Product(last)
		return complete
	}
	if len(r.Versions) > 0 { // Which product ran last is unknown as well.
		r.Last = slices.Min(slices.Collect(maps.Keys(r.Versions)))
	}
	return false
}

// parseVersion parses a version that can have run here. No Chroma before 1.0.0 can.
func parseVersion(product v1alpha1.Product, number string) (compatibility.Version, error) {
	version, err := compatibility.ParseVersion(product, number)
	if err != nil {
		return compatibility.Version{}, err
	}
	if product == v1alpha1.ProductChroma && version.Major() == 0 {
		return compatibility.Version{}, fmt.Errorf("cannot take version %q: no Chroma before 1.0.0 runs here", number)
	}
	return version, nil
}

// parseNumber parses the number of a record: "<uid of the PVC>/<serial>".
func parseNumber(number string) (string, int64, bool) {
	uid, digits, _ := strings.Cut(number, "/")
	serial, err := strconv.ParseInt(digits, 10, 64)
	// A serial is written in one way only, and leaves room to rise.
	const largest = 1 << 62
	if uid == "" || err != nil || serial < 0 || serial > largest || strconv.FormatInt(serial, 10) != digits {
		return "", 0, false
	}
	return uid, serial, true
}

func parseSchema(schema string) (int64, bool) {
	if schema == "" {
		return Schema, true
	}
	n, err := strconv.ParseInt(schema, 10, 64)
	return n, err == nil && n >= 1
}

// split a list at its commas and blanks.
func split(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
}

// writeProducts with commas between.
func writeProducts(products []v1alpha1.Product) string {
	entries := make([]string, 0, len(products))
	for _, product := range products {
		entries = append(entries, string(product))
	}
	return strings.Join(entries, ",")
}

// writeVersions writes product=version for each product, sorted, with commas between.
func writeVersions(versions map[v1alpha1.Product]string) string {
	entries := make([]string, 0, len(versions))
	for _, product := range slices.Sorted(maps.Keys(versions)) {
		entries = append(entries, string(product)+"="+versions[product])
	}
	return strings.Join(entries, ",")
}
