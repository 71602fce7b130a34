package image

import (
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// anyRepository is the entry of an allow-list that allows every repository.
const anyRepository = "*"

// An AllowList of the repositories whose images may run. The zero AllowList allows none.
type AllowList struct {
	any          bool
	repositories []string // exact, normalised
	paths        []string // normalised, with a trailing slash
	products     map[string]v1alpha1.Product
}

// DefaultRepositories are the entries of the allow-list where the settings name none: Chroma and VecturaDB, and the
// nine images that Chroma publishes for its distributed mode.
func DefaultRepositories() []string {
	return []string{
		"docker.io/chromadb/chroma",
		"ghcr.io/chroma-core/chroma",
		"ghcr.io/vecturadb/vecturadb",
		"docker.io/chromadb/compactor-service",
		"docker.io/chromadb/fn-consumer-service",
		"docker.io/chromadb/garbage-collector-service",
		"docker.io/chromadb/query-service",
		"docker.io/chromadb/rust-frontend-service-oss",
		"docker.io/chromadb/rust-log-service",
		"docker.io/chromadb/sysdb-migration",
		"docker.io/chromadb/sysdb-service",
		"docker.io/chromadb/work-queue-service",
	}
}

// ParseAllowList parses entries: a repository, <path>/* for every repository under a path, or * for any. Spaces around
// an entry do not count. The error names the first entry that is none of these, an empty one included.
func ParseAllowList(entries []string) (AllowList, error) {
	var list AllowList
	for _, entry := range entries {
		if err := list.add(strings.TrimSpace(entry)); err != nil {
			return AllowList{}, fmt.Errorf("cannot parse entry %q of the allowed images: %w", entry, err)
		}
	}
	return list, nil
}

func (l *AllowList) add(entry string) error {
	if entry == anyRepository {
		l.any = true
		return nil
	}
	if path, ok := strings.CutSuffix(entry, "/*"); ok {
		prefix, err := normalisePath(path)
		if err != nil {
			return err
		}
		l.paths = append(l.paths, prefix)
		return nil
	}
	if strings.Contains(entry, "*") {
		return fmt.Errorf("* must stand alone, or at the end after a slash")
	}
	if strings.Contains(entry, ".") && !strings.Contains(entry, "/") {
		return fmt.Errorf("it is a registry, not a repository. To allow all its repositories, write %s/*", entry)
	}
	repository, err := Parse(entry)
	if err != nil {
		return err
	}
	if repository.Tag != "" || repository.Digest != "" {
		return fmt.Errorf("write the repository without tag and digest")
	}
	l.repositories = append(l.repositories, repository.Repository)
	return nil
}

// normalisePath completes a path with a repository, because only whole names can be normalised. A registry alone is a
// path too: it has to look like one (a dot, a port, or localhost), since otherwise it is a path on docker.io.
func normalisePath(path string) (string, error) {
	const leaf = "/x"
	repository, err := Parse(path + leaf)
	if err != nil {
		return "", err
	}
	if repository.Tag != "" || repository.Digest != "" {
		return "", fmt.Errorf("write the path without tag and digest")
	}
	// docker.io/* is everything on docker.io: the library that official images are normalised into does not narrow it.
	if repository.Repository == "docker.io/library"+leaf && !strings.HasSuffix(path, "library") {
		return "docker.io/", nil
	}
	return strings.TrimSuffix(repository.Repository, leaf[1:]), nil
}

// WithProducts returns the list with the products that repositories contain, like mirrors.
func (l AllowList) WithProducts(products map[string]v1alpha1.Product) (AllowList, error) {
	l.products = make(map[string]v1alpha1.Product, len(products))
	for entry, product := range products {
		repository, err := Parse(entry)
		switch known := productOf(repository.Repository); {
		case err != nil:
			return AllowList{}, err
		case repository.Tag != "" || repository.Digest != "":
			return AllowList{}, fmt.Errorf("cannot use %q: write the repository without tag and digest", entry)
		case product != v1alpha1.ProductChroma && product != v1alpha1.ProductVecturaDB:
			return AllowList{}, fmt.Errorf("cannot use product %q of %q: it must be chroma or vecturadb", product, entry)
		case known != "" && known != product:
			return AllowList{}, fmt.Errorf("cannot use product %q of %q: this repository contains %s", product, entry, known)
		}
		l.products[repository.Repository] = product
	}
	return l, nil
}

// Allows says whether images of the repository may run.
func (l AllowList) Allows(r Reference) bool {
	return l.any || slices.Contains(l.repositories, r.Repository) ||
		slices.ContainsFunc(l.paths, func(path string) bool { return strings.HasPrefix(r.Repository, path) })
}

// Admit an image. The finding is ImageNotAllowed, or none.
func (l AllowList) Admit(r Reference) finding.Finding {
	if l.Allows(r) {
		return finding.Finding{}
	}
	return finding.New(finding.ImageNotAllowed, finding.Facts{"repository": r.Repository})
}
