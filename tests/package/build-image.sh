# Builds the runtime stage of the Containerfile for image.test.mjs, without a registry. The arguments are the base system's folder, the
# program to pack, and an empty folder. That folder receives the image's files as `files`, and its metadata as `image.json`.
system=$1 program=$2 output=$3

# A storage of its own keeps the test apart from this machine's images.
buildah() {
  command buildah --root "$output/storage" --runroot "$output/state" --storage-driver overlay "$@"
}

base=$(buildah from scratch)
tar -C "$system" --exclude=./var/cache/apt --exclude=./usr/share/doc --exclude=./usr/share/locale --numeric-owner -c . |
  tar -C "$(buildah mount "$base")" --numeric-owner -x
buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$base"
buildah commit --quiet --rm "$base" localhost/base

install -D "$program" "$output/binary/inquest"
# A chroot and low limits also work on a machine that cannot start an OCI runtime or raise its limits.
buildah bud --isolation chroot --pull-never --ulimit nofile=4096:4096 --ulimit nproc=4096:4096 --format docker \
  --build-arg BASE=localhost/base --build-context binary="$output/binary" --file Containerfile --tag localhost/inquest .

buildah inspect --type image localhost/inquest > "$output/image.json"
container=$(buildah from --pull-never localhost/inquest)
cp -a "$(buildah mount "$container")" "$output/files"
