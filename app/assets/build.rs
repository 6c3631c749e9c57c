//! Makes sure that a release binary embeds current web assets, however it is built.

#![expect(
    clippy::disallowed_methods,
    reason = "Cargo passes the build configuration in environment variables"
)]

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Set by `cargo xtask build`, which builds the assets itself and shows the progress.
const ASSETS_BUILT: &str = "INQUEST_ASSETS_BUILT";

/// Written by `cargo xtask dist` into the source archive, which includes the built assets.
const PREBUILT_MARKER: &str = "PREBUILT";

/// The workspace, relative to this package.
const ROOT: &str = "../..";

/// What the assets are built from.
const ASSET_SOURCES: [&str; 11] = [
    "crates/service-types/src",
    "crates/evidence/src",
    "app/src",
    "crates/kafka/src",
    "crates/ledger/src",
    "crates/report/src",
    "crates/views/src",
    "crates/safe-html",
    "style",
    "app/web/src",
    "Cargo.lock",
];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let is_development = env::var_os("CARGO_CFG_DEBUG_ASSERTIONS").is_some();
    // Without this flag the server renders markup that the browser code cannot hydrate.
    // `.cargo/config.toml` sets it, but RUSTFLAGS replaces that, and `cargo install --git` does not
    // read the file.
    if env::var_os("CARGO_CFG_ERASE_COMPONENTS").is_none() {
        let advice = "A compiler flag is missing. Add --cfg=erase_components to RUSTFLAGS.";
        if !is_development {
            eprintln!("{advice}");
            std::process::exit(1);
        }
        // A program that embeds the engine without the pages does not need the flag.
        println!("cargo::warning={advice}");
    }
    // With debug assertions, `rust-embed` reads the assets from disk at run time.
    if is_development {
        return;
    }
    println!("cargo::rerun-if-env-changed={ASSETS_BUILT}");
    if env::var_os(ASSETS_BUILT).is_some() || Path::new(PREBUILT_MARKER).exists() {
        println!("cargo::rerun-if-changed=../web/dist");
        return;
    }
    for source in ASSET_SOURCES {
        println!("cargo::rerun-if-changed={ROOT}/{source}");
    }
    if let Err(reason) = build_assets() {
        eprintln!("The web assets could not be built: {reason}");
        std::process::exit(1);
    }
}

fn build_assets() -> Result<(), Box<dyn std::error::Error>> {
    let mut cargo = Command::new(env::var("CARGO")?);
    cargo.args(["xtask", "site", "--release"]).current_dir(ROOT);
    // The outer build holds the lock on its own target folder. Each checkout gets a separate one,
    // because Cargo assumes that sources in its git cache never change and would reuse old output.
    let checkout = std::fs::canonicalize(ROOT)?;
    let folder = checkout.file_name().unwrap_or("site".as_ref());
    cargo.env("CARGO_TARGET_DIR", PathBuf::from(env::var("OUT_DIR")?).join(folder));
    // These describe the native build and would override the settings of the wasm build.
    let native_settings = [
        "CARGO_CFG_",
        "CARGO_FEATURE_",
        "CARGO_ENCODED_RUSTFLAGS",
        "CARGO_BUILD_TARGET",
        "RUSTC_WORKSPACE_WRAPPER",
    ];
    for (name, _) in env::vars_os() {
        if native_settings.iter().any(|prefix| name.to_string_lossy().starts_with(prefix)) {
            cargo.env_remove(name);
        }
    }
    if cargo.stdout(std::io::stderr()).status()?.success() {
        Ok(())
    } else {
        Err("see the reason above".into())
    }
}
