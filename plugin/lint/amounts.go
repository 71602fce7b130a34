package lint

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/function-chroma/function-chroma/plugin/manifest"
)

var (
	// amountField matches the fields with an amount, also in the overlay of a Vald.
	amountField = regexp.MustCompile(
		`^(.*\.resources\.(?:requests|limits)|.*\.machineResource|spec\.storage|.*\.persistentVolume)\.(cpu|memory|ephemeral-storage|size)$`)
	// amountText leaves out long exponents, which take minutes to parse.
	amountText = regexp.MustCompile(`^\+?([0-9.]{1,30})([a-zA-Z]{0,2}|[eE][-+]?[0-9]{1,2})$`)
)

// implausibleAmounts are valid quantities whose unit is probably missing or wrong, anywhere below a path.
func implausibleAmounts(value any, path string) (problems []manifest.Problem) {
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			problems = append(problems, implausibleAmounts(value[key], path+"."+key)...)
		}
	case []any:
		for i, item := range value {
			problems = append(problems, implausibleAmounts(item, fmt.Sprintf("%s[%d]", path, i))...)
		}
	case string, int64:
		field := amountField.FindStringSubmatch(path)
		if field == nil {
			return nil
		}
		if strings.Contains(field[1], ".resources.") {
			path = field[1] + "[" + field[2] + "]" // As the API server names the key of a map.
		}
		if doubt := doubtAbout(field[2], fmt.Sprint(value)); doubt != "" {
			return []manifest.Problem{{Field: path, Message: doubt, Warning: true}}
		}
	}
	return problems
}

// The least amounts with which a container and a volume can work.
const leastMemory, leastVolume = 16 << 20, 64 << 20

// TooSmall says why an amount of "memory" or a "size" of a volume cannot work, and how to correct it. It is empty for other texts.
func TooSmall(name, text string) string {
	doubt := doubtAbout(name, text)
	if doubt == "" {
		return ""
	}
	if amount := resource.MustParse(text); amount.CmpInt64(leastVolume) >= 0 { // The doubt is that it is too large.
		return ""
	}
	return doubt
}

// doubtAbout an amount of a resource, or an empty text. Zero means no request or no limit.
func doubtAbout(name, text string) string {
	const (
		mostMemory, mostVolume = 32 << 40, 1 << 50
		// Numbers of CPUs like 100 and 250 are usual only as thousandths.
		roundCPUs, mostCPUs = 50, 1024
		// Memory above this number is usually meant in Mi.
		mostGi = 64
	)
	parts := amountText.FindStringSubmatch(text)
	if parts == nil {
		return ""
	}
	parsed, err := resource.ParseQuantity(text)
	if err != nil || parsed.IsZero() {
		return ""
	}
	amount := parsed.AsApproximateFloat64()
	number, _ := strconv.ParseFloat(parts[1], 64) // It is part of a valid quantity.
	// withUnit keeps the user's number, if that gives a usual amount.
	withUnit := func(unit, otherwise string) string {
		if number < 0.1 || number > 1<<14 {
			return otherwise
		}
		return parts[1] + unit
	}
	switch {
	case name == "cpu" && (amount > mostCPUs || amount > roundCPUs && parsed.Value()%roundCPUs == 0):
		return fmt.Sprintf("%s means %.0f whole CPUs. For thousandths of a CPU, write m, like %s", text, amount, withUnit("m", "500m"))
	case name == "cpu":
		return ""
	case name == "size" && amount < leastVolume:
		return fmt.Sprintf("%s, too small for a volume. Use the unit Gi, like %s", inBytes(text, amount), withUnit("Gi", "10Gi"))
	case name != "size" && amount < leastMemory && text == parts[1]+"Mi":
		return fmt.Sprintf("%s is too little for a container. Did you mean %s?", text, withUnit("Gi", "2Gi"))
	case name != "size" && amount < leastMemory:
		example := withUnit("Gi", "2Gi")
		if number > mostGi {
			example = withUnit("Mi", "512Mi")
		}
		return fmt.Sprintf("%s, too little for a container. Use the unit Mi or Gi, like %s", inBytes(text, amount), example)
	case amount >= mostVolume, name == "memory" && amount > mostMemory:
		return fmt.Sprintf("%s is more than a node or a volume usually has. Check the unit, like %s", text, withUnit("Gi", "10Gi"))
	}
	return ""
}

func inBytes(text string, amount float64) string {
	return text + " means " + strconv.FormatFloat(float64(int64(amount*1000+0.5))/1000, 'f', -1, 64) + " bytes"
}
