package server

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// CacheVariable names the environment variable with the folder that installed servers are kept in.
const CacheVariable = "CHROMA_TEST_CACHE"

const bindingPackage = "chromadb-js-bindings-linux-x64-gnu"

// ErrUnavailable says that a server cannot be had on this machine: Node, npm or apt is not there or reaches nothing.
var ErrUnavailable = errors.New("no Chroma server on this machine")

//go:embed run.js
var runScript string

// Install makes the server of a release ready to run, from the cache when it is there. Its error is an
// ErrUnavailable when the machine is at fault.
func Install(ctx context.Context, version string) (Program, error) {
	binding, err := BindingOf(version)
	if err != nil { // PyPI has the other releases of Chroma, and VecturaDB.
		return installWheel(ctx, version)
	}
	node, err := exec.LookPath("node")
	if err != nil {
		return nil, fmt.Errorf("cannot find Node: %w: %w", ErrUnavailable, err)
	}
	cache, err := cacheFolder()
	if err != nil {
		return nil, err
	}
	loader, err := libcLoader(ctx, cache)
	if err != nil {
		return nil, err
	}
	modules, err := fetchBinding(ctx, cache, binding)
	if err != nil {
		return nil, err
	}
	signals := "SIGTERM,SIGINT"
	if binding.Abrupt {
		signals = "SIGINT"
	}
	return native{
		name:  "chroma " + version,
		words: append(loader, node, "-e", runScript, "--", filepath.Join(modules, "node_modules", bindingPackage), signals),
	}, nil
}

// cacheFolder gives the folder of the cache, which exists afterwards.
func cacheFolder() (string, error) {
	folder := os.Getenv(CacheVariable)
	if folder == "" {
		user, err := os.UserCacheDir()
		if err != nil {
			return "", fmt.Errorf("cannot find a folder for servers, set %s: %w", CacheVariable, err)
		}
		folder = filepath.Join(user, "function-chroma")
	}
	folder, err := filepath.Abs(folder)
	if err != nil {
		return "", fmt.Errorf("cannot find the folder of %s: %w", CacheVariable, err)
	}
	if err := os.MkdirAll(folder, 0o750); err != nil {
		return "", fmt.Errorf("cannot make a folder for servers: %w", err)
	}
	return folder, nil
}

// JavaScriptClient installs Chroma's client for Node, and returns the folder from which a script can load it.
func JavaScriptClient(ctx context.Context) (string, error) {
	cache, err := cacheFolder()
	if err != nil {
		return "", err
	}
	return fetchPackages(ctx, cache, "client-3.5.0", clientPackages())
}

// LangChain is JavaScriptClient with LangChain's store for Chroma. It has only the packages that the store loads.
func LangChain(ctx context.Context) (string, error) {
	cache, err := cacheFolder()
	if err != nil {
		return "", err
	}
	return fetchPackages(ctx, cache, "langchain-1.1.29", append(clientPackages(), []npmPackage{
		{Name: "@langchain/community", Version: "1.1.29",
			Integrity: "sha512-eJbE0IARueEg+Lljk7SIGGeiSnu5u0mcT0MPIF7UG6jYPNXOpSebwiXsS3aIKOyJZSj0DlmBPv7q0hkLrxDtHA=="},
		{Name: "@langchain/core", Version: "1.5.1",
			Integrity: "sha512-vPtTZGYxzpJBDJ4BHkPJZpC4+ceAFl+Fs1YCXy2VQiUsPRvNEJmXIE/sJLza5MroKRltPLMfJ/qIsSPHqUBr1w=="},
		{Name: "@cfworker/json-schema", Version: "4.1.8",
			Integrity: "sha512-VwbbNDbsYFimYnp9xSdm37HwWj8EAomlWWdPB37wzxUF6CREMB5jXvJB2+/EwLiOVmbyotefzWekLWCwVhMM8Q=="},
		{Name: "eventemitter3", Version: "4.0.7",
			Integrity: "sha512-8guHBZCwKnFhYdHr2ysuRWErTwhoN2X8XELRlrRwpmfeY2jjuUN4taQMsULKUVo1K4DvZl+0pgfyoysHxvmvEw=="},
		{Name: "langsmith", Version: "0.14.0",
			Integrity: "sha512-GpOpjx2rfsfKD6A4nnWfG9kxYbLlx9//catR1eCUwW/nMQxj4Mq2OQL7NJO9MQ5ZcGnvgsnUZdxBZLd2JJC1qA=="},
		{Name: "p-finally", Version: "1.0.0",
			Integrity: "sha512-LICb2p9CB7FS+0eR1oqWnHhp0FljGLZCWBE9aix0Uye9W8LTQPwMTYVGWQWIw9RdQiDg4+epXQODwIYJtSJaow=="},
		{Name: "p-queue", Version: "6.6.2",
			Integrity: "sha512-RwFpb72c/BhQLEXIZ5K2e+AhgNVmIejGlTgiB9MzZ0e93GRvqZ7uSi0dvRF7/XIXDeNkra2fNHBxTyPDGySpjQ=="},
		{Name: "p-timeout", Version: "3.2.0",
			Integrity: "sha512-rhIwUycgwwKcP9yTOOFK/AKsAopjjCakVqLHePO3CC6Mir1Z99xT+R63jZxAT5lFZLa2inS5h+ZS2GvR99/FBg=="},
		{Name: "uuid", Version: "14.0.3",
			Integrity: "sha512-Sc5u1VVln93y1Xnz4R+CunOZc7R9LUcTmhj7Rc7Eg3HVcf7rVn2FOoa812fe0W8p3jD7xeoGSYbfqCGGH2B6xw=="},
		{Name: "zod", Version: "4.6.7",
			Integrity: "sha512-g8W2D2kU6a8untc053fX1uVBKzM7yqAxW/3zwk83+6RyF2+SKOuV+c0wBDhUwzV1PaGapmZH+rmcUzPf+3CGwg=="},
	}...))
}

func clientPackages() []npmPackage {
	return []npmPackage{
		{Name: "chromadb", Version: "3.5.0",
			Integrity: "sha512-A68f2RQjY3R95Pzy0j3ykOu6fi+WWCN1tjbvzrZXZoYQ1d7ZjgWr1FyzitZCeaz/0qmc8y2LEK7QmlxloOAs9Q=="},
		{Name: "semver", Version: "7.7.1",
			Integrity: "sha512-hlq8tAfn0m/61p4BVRcPzIGr6LKiMwo4VM6dGi6pt4qcRkmNzTcWq6eCEjEh+qXjkMDvPlOFFSGwQjoEa6gyMA=="},
	}
}

func fetchBinding(ctx context.Context, cache string, binding Binding) (string, error) {
	return fetchPackages(ctx, cache, "binding-"+binding.Package, []npmPackage{
		{Name: bindingPackage, Version: binding.Package, Integrity: binding.Integrity},
	})
}

type npmPackage struct{ Name, Version, Integrity string }

// fetchPackages installs packages with npm, which checks the archives against the lock file, and returns the folder.
func fetchPackages(ctx context.Context, cache, name string, packages []npmPackage) (string, error) {
	return once(cache, name, func(folder string) error {
		manifest, lock := npmFiles(packages)
		for name, content := range map[string]any{"package.json": manifest, "package-lock.json": lock} {
			text, err := json.MarshalIndent(content, "", "  ")
			if err != nil {
				return fmt.Errorf("cannot write %s: %w", name, err)
			}
			if err := os.WriteFile(filepath.Join(folder, name), text, 0o600); err != nil {
				return fmt.Errorf("cannot write %s: %w", name, err)
			}
		}
		return command(ctx, folder, nil, "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund")
	})
}

// npmFiles returns the manifest and the lock file of a folder that holds only these packages. The lock file has no address: npm takes the
// registry that the machine is set up for.
func npmFiles(packages []npmPackage) (manifest, lock map[string]any) {
	dependencies := map[string]any{}
	locked := map[string]any{"": map[string]any{"dependencies": dependencies}}
	for _, p := range packages {
		dependencies[p.Name] = p.Version
		locked["node_modules/"+p.Name] = map[string]any{"version": p.Version, "integrity": p.Integrity}
	}
	return map[string]any{"private": true, "dependencies": dependencies}, map[string]any{"lockfileVersion": 3, "packages": locked}
}

// once fills a folder of the cache and gives it its name only when it is complete: test binaries of several packages may
// fill it at the same time, and the first to end wins.
func once(cache, name string, fill func(folder string) error) (string, error) {
	final := filepath.Join(cache, name)
	if _, err := os.Stat(final); err == nil {
		return final, nil
	}
	folder, err := os.MkdirTemp(cache, name+".")
	if err != nil {
		return "", fmt.Errorf("cannot make a folder in the cache: %w", err)
	}
	defer os.RemoveAll(folder)
	if err := fill(folder); err != nil {
		return "", err
	}
	if err := os.Rename(folder, final); err != nil {
		if _, statErr := os.Stat(final); statErr != nil {
			return "", fmt.Errorf("cannot put %s into the cache: %w", name, err)
		}
	}
	return final, nil
}

// command runs a package client in a folder. Its failure means that the machine does not reach what it needs.
func command(ctx context.Context, folder string, environment []string, name string, arguments ...string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, name, arguments...)
	cmd.Dir = folder
	cmd.Env = append(os.Environ(), environment...)
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot run %s %s: %w: %w: %s", name, strings.Join(arguments, " "), ErrUnavailable, err, output)
	}
	return nil
}
