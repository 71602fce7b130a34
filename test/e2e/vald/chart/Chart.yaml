apiVersion: v2
name: vald
version: 0.0.0
description: Replaces Vald's chart in tests that have no images of Vald.
