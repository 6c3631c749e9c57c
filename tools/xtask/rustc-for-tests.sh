#!/bin/sh
# Cargo's RUSTC_WRAPPER while `cargo xtask` compiles tests. A profile applies to a whole package, so the
# tests of an optimized package would be optimized too, which takes minutes longer than it saves.
for argument; do
  if [ "$argument" = --test ]; then set -- "$@" -C opt-level=0; break; fi
done
exec ${INQUEST_RUSTC_WRAPPER:+"$INQUEST_RUSTC_WRAPPER"} "$@"
