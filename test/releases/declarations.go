package releases

import (
	"cmp"
	"context"
	"errors"
	"go/ast"
	"go/constant"
	"go/types"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"
	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	aliases "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

const module = "github.com/function-chroma/function-chroma/"

func (t tree) load(ctx context.Context, patterns ...string) ([]*packages.Package, error) {
	loaded, err := packages.Load(&packages.Config{Context: ctx, Dir: t.source, Mode: packages.NeedName | packages.NeedTypes}, patterns...)
	for _, one := range loaded {
		for _, problem := range one.Errors {
			err = errors.Join(err, problem)
		}
	}
	return loaded, err
}

// declarations adds what the Go types tell: the library, the JSON documents, the exit codes, the annotations and the labels.
func (t tree) declarations(ctx context.Context, to surface) error {
	loaded, err := t.load(ctx, "./apis/...", "./plugin/api/...", "./function/...", "./internal/exit")
	if err != nil {
		return err
	}
	library, aliases := surface{}, map[string]string{}
	for _, one := range loaded {
		path := shortPath(one.Types)
		isLibrary := one.Name != "main" && (strings.HasPrefix(path, "apis") || strings.HasPrefix(path, "plugin/api/"))
		for _, name := range slices.DeleteFunc(one.Types.Scope().Names(), func(name string) bool { return !ast.IsExported(name) }) {
			object := one.Types.Scope().Lookup(name)
			describeMeaning(to, path, object)
			if !isLibrary {
				continue
			}
			describeName(library, "go "+path+"."+name, object)
			if alias, is := object.(*types.TypeName); is && alias.IsAlias() {
				aliases[path+"."+name] = typeText(types.Unalias(alias.Type()))
			}
		}
	}
	// A renamed type is the same type, so each line also holds with the other name.
	for _, alias := range slices.Sorted(maps.Keys(aliases)) {
		library.repeat(alias, aliases[alias])
		library.repeat(aliases[alias], alias)
	}
	maps.Copy(to, library)
	return nil
}

// repeat each line whose type has a name, with another name.
func (s surface) repeat(name, other string) {
	whole := regexp.MustCompile(`\b` + regexp.QuoteMeta(name) + `\b`)
	for _, line := range s.lines() {
		if words := strings.SplitN(line, " ", 3); strings.Contains(words[2], name) {
			s.add(words[0], words[1], whole.ReplaceAllLiteralString(words[2], other))
		}
	}
}

// describeMeaning of a declaration for users who do not import it.
func describeMeaning(to surface, path string, object types.Object) {
	name, ofPlugin := object.Name(), strings.HasPrefix(path, "plugin/api/")
	switch object := object.(type) {
	case *types.Const:
		value := object.Val().ExactString()
		switch {
		case strings.HasSuffix(typeText(object.Type()), "/exit.Code"):
			to.add("exit", value, name)
		case object.Val().Kind() != constant.String:
		case strings.HasPrefix(name, "Annotation") && strings.Contains(value, "/"):
			to.add("annotation", constant.StringVal(object.Val()))
		case strings.HasPrefix(name, "Label"):
			to.add("label", constant.StringVal(object.Val()))
		case strings.HasPrefix(name, "Kind") && ofPlugin:
			to.add("json", constant.StringVal(object.Val()), "is a kind")
		}
	case *types.TypeName:
		if header, _, _ := types.LookupFieldOrMethod(object.Type(), false, nil, "Header"); header != nil && ofPlugin {
			describeJSON(to, "json "+name+" ", object.Type(), nil)
		}
	}
}

// describeJSON of a type, which is a part of the outer ones.
func describeJSON(to surface, path string, of types.Type, outer []types.Type) {
	add := func(kind string) { to.add(strings.TrimSpace(path), kind) }
	if pointer, is := of.Underlying().(*types.Pointer); is {
		of = pointer.Elem()
	}
	if custom, _, _ := types.LookupFieldOrMethod(of, true, nil, "MarshalJSON"); custom != nil && !encodesItsFields(of) {
		add(typeText(types.Unalias(of)))
		return
	}
	switch inner := of.Underlying().(type) {
	case *types.Basic:
		add(strings.TrimRight(inner.Name(), "123468")) // JSON has no sizes.
	case *types.Slice:
		add("array")
		describeJSON(to, path+"[]", inner.Elem(), outer)
	case *types.Map:
		add("object")
		describeJSON(to, path+"{}", inner.Elem(), outer)
	case *types.Struct:
		add("object")
		if slices.Contains(outer, of.Underlying()) {
			return
		}
		for i := range inner.NumFields() {
			field, outer := inner.Field(i), append(slices.Clip(outer), inner)
			switch name, _, _ := strings.Cut(reflect.StructTag(inner.Tag(i)).Get("json"), ","); {
			case name == "" && field.Embedded():
				describeJSON(to, path, field.Type(), outer)
			case name != "-" && field.Exported():
				describeJSON(to, path+"."+cmp.Or(name, field.Name()), field.Type(), outer)
			}
		}
	default:
		add("any")
	}
}

// describeName of the library. An alias has the same lines as its type.
func describeName(to surface, name string, object types.Object) {
	switch object := object.(type) {
	case *types.Const:
		to.add(name, "const", typeText(object.Type()))
		to.add(name, "=", object.Val().ExactString())
	case *types.Var:
		to.add(name, "var", typeText(object.Type()))
	case *types.Func:
		to.add(name, typeText(object.Type()))
	case *types.TypeName:
		if types.Comparable(object.Type()) {
			to.add(name, "is comparable")
		}
		if fields, is := object.Type().Underlying().(*types.Struct); is {
			to.add(name, "type struct")
			for field := range fields.Fields() {
				if field.Exported() {
					to.add(name+"."+field.Name(), "field", typeText(field.Type()))
				}
			}
		} else {
			to.add(name, "type", typeText(object.Type().Underlying()))
		}
		for _, method := range typeutil.IntuitiveMethodSet(types.Unalias(object.Type()), nil) {
			// The line of an embedded field stands for the methods of other modules.
			if method.Obj().Exported() && method.Obj().Pkg() != nil && strings.HasPrefix(method.Obj().Pkg().Path(), module) {
				to.add(name+"."+method.Obj().Name(), typeText(method.Type()))
			}
		}
	}
}

// typeText has no names of parameters, because callers do not depend on them.
func typeText(of types.Type) string {
	if function, is := of.(*types.Signature); is {
		unnamed := func(named *types.Tuple) *types.Tuple {
			var all []*types.Var
			for one := range named.Variables() {
				all = append(all, types.NewParam(0, nil, "", one.Type()))
			}
			return types.NewTuple(all...)
		}
		of = types.NewSignatureType(nil, nil, nil, unnamed(function.Params()), unnamed(function.Results()), function.Variadic())
	}
	return types.TypeString(of, shortPath)
}

// Kubernetes has moved the types of definitions. Programs can keep the old path, because it has aliases.
//
//nolint:govet,staticcheck // This proves it.
var _ func(*extv1.CustomResourceDefinition, *extv1.JSON) = func(*aliases.CustomResourceDefinition, *aliases.JSON) {}

// shortPath of a package, as the releases wrote it.
func shortPath(of *types.Package) string {
	return strings.Replace(strings.TrimPrefix(of.Path(), module), "k8s.io/apiextensions-api/", "k8s.io/apiextensions-apiserver/", 1)
}

// encodesItsFields says whether a type's MarshalJSON writes the fields of its struct. TestVolumeEncodesItsFields checks that.
func encodesItsFields(of types.Type) bool {
	return strings.HasSuffix(types.Unalias(of).String(), "/plugin/api/v1.Volume")
}
