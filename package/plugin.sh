#!/bin/bash
# Build the plugin for PLATFORMS into dist/plugin, with checksums and Krew's manifest: plugin.sh VERSION.
# The same sources give the same bytes. Go takes the version that the plugin prints from the checked out tag.
set -euo pipefail
version=$1
folder=dist/plugin
rm -rf $folder && mkdir -p $folder
sed "s/VERSION/$version/g" package/krew.yaml > $folder/chroma.yaml

for platform in $PLATFORMS; do
  system=${platform%_*} machine=${platform#*_}
  binary=kubectl-chroma
  if [ "$system" = windows ]; then binary=kubectl-chroma.exe; fi
  archive=kubectl-chroma_$platform.tar.gz
  CGO_ENABLED=0 GOOS=$system GOARCH=$machine go build -buildvcs=true -o $folder/$binary ./plugin
  tar --format=ustar --mtime=@0 --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX -c LICENSE NOTICE -C $folder $binary | gzip -n > $folder/$archive
  rm $folder/$binary
  sum=$(sha256sum < $folder/$archive | cut -d' ' -f1)
  echo "$sum  $archive" >> $folder/checksums.txt
  sed -i "s/SHA256_$platform/$sum/" $folder/chroma.yaml
done
