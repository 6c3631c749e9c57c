#!/bin/sh
# Cargo's RUSTC_WORKSPACE_WRAPPER under INQUEST_LINT_BUILDS: lints each crate of the workspace as it is
# compiled. A separate `cargo clippy` would first check all dependencies again.
#
# Clippy compiles the tests itself. It does not vouch for the code that it generates, so rustc compiles
# the product, while Clippy only checks it.
set -u

case " $* " in
  *" --test "*) exec clippy-driver "$@" -D warnings ;;
  *" --out-dir "*) ;;
  *) exec "$@" ;; # Cargo asks about the compiler.
esac

scratch=$(mktemp -d)
trap 'rm -r "$scratch"' EXIT

# Runs Clippy with the same arguments, except that it writes only into the scratch folder and does not
# tell Cargo that the crate is ready.
lint() {
  previous=
  for argument; do
    shift
    case $previous:$argument in
      --out-dir:*) set -- "$@" "$scratch" ;;
      -C:incremental=*) set -- "$@" "incremental=$scratch" ;;
      *:--emit=*) set -- "$@" --emit=metadata ;;
      *:--json=*) set -- "$@" --json=diagnostic-rendered-ansi ;;
      *:--force-warn=unused_crate_dependencies) ;; # Cargo gets this report from rustc, for all targets together.
      *) set -- "$@" "$argument" ;;
    esac
    previous=$argument
  done
  clippy-driver "$@" -D warnings
}

lint "$@" 2> "$scratch/messages" &
"$@"
compiled=$?
wait $!
linted=$?
# After a compiler error, Clippy would only repeat it.
if [ "$compiled" != 0 ]; then exit "$compiled"; fi
cat "$scratch/messages" >&2
exit "$linted"
