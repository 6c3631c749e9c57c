//! Compiles the interface to WebAssembly, splits it and optimizes it.

use std::ffi::OsString;
use std::path::Path;
use std::process::Command;
use std::{fs, io, thread};

use crate::step::{self, FIX_BUILD, Failure};
use crate::web::Profile;
use crate::workspace::Workspace;

/// The module that every page loads.
const MAIN_MODULE: &str = "inquest_bg.wasm";

/// Lists the modules of each lazily loaded page, for the server.
const PARTS_INDEX: &str = "parts.json";

/// The two skipped passes shrink the module but enlarge the compressed download, and take half of
/// the time.
const PASSES: [&str; 3] =
    ["--skip-pass=inlining-optimizing", "--skip-pass=merge-similar-functions", "-Oz"];

/// The WebAssembly extensions that all supported browsers implement.
const FEATURES: [&str; 6] = [
    "--enable-bulk-memory",
    "--enable-nontrapping-float-to-int",
    "--enable-sign-ext",
    "--enable-mutable-globals",
    "--enable-reference-types",
    "--enable-multivalue",
];

/// Writes the modules to `app/web/dist`, and their bindings to `app/web/.bindgen` for the bundler.
pub fn build(workspace: &Workspace, profile: Profile) -> Result<(), Failure> {
    let cargo_profile = match profile {
        Profile::Development => "wasm-dev",
        Profile::Release => "wasm",
    };
    compile(workspace, cargo_profile)?;

    let compiled =
        workspace.target.join("wasm32-unknown-unknown").join(cargo_profile).join("app.wasm");
    let (staging, dist) = (workspace.web().join(".bindgen"), workspace.web().join("dist"));
    let io_failure = |reason: io::Error| {
        Failure::new("update app/web/dist", reason, "check who owns the folder, then try again")
    };
    // Cargo locks each profile's folder, and the server may be compiling in the default one.
    let build_linker = ["build", "--package", "wasm-link", "--profile", "wasm-dev"];
    step::run(workspace.cargo().args(build_linker), FIX_BUILD)?;
    let linker = workspace.target.join("wasm-dev").join("wasm-link");

    // The stamp is written last, so an interrupted build is repeated.
    let stamp_file = staging.join("stamp");
    let stamp = format!(
        "{compiled:?} {PASSES:?} {:?}",
        [&compiled, &linker].map(|file| fs::metadata(file).and_then(|file| file.modified()))
    );
    if dist.join(format!("{MAIN_MODULE}.br")).exists()
        && fs::read_to_string(&stamp_file).is_ok_and(|previous| previous == stamp)
    {
        return Ok(());
    }
    [&staging, &dist]
        .into_iter()
        .try_for_each(|folder| empty_folder(folder))
        .map_err(io_failure)?;
    let next =
        "check that wasm-bindgen and wasm-bindgen-cli-support have the same version in Cargo.toml";
    step::run(Command::new(linker).arg(&compiled).arg(&staging), next)?;

    let modules = list_modules(&staging).map_err(io_failure)?;
    let publish =
        |name: &OsString| fs::rename(staging.join(name), dist.join(name)).map_err(io_failure);
    match profile {
        Profile::Development => modules.iter().try_for_each(publish)?,
        Profile::Release => optimize_all(workspace, &modules, &staging, &dist)?,
    }
    publish(&PARTS_INDEX.into())?;
    fs::write(stamp_file, stamp).map_err(io_failure)
}

fn compile(workspace: &Workspace, cargo_profile: &str) -> Result<(), Failure> {
    let mut cargo = workspace.cargo();
    cargo.args([
        "rustc",
        "--package",
        "app",
        "--lib",
        "--no-default-features",
        "--features",
        "hydrate",
    ]);
    // Set here because Cargo skips LTO for a crate whose manifest lists both `cdylib` and `rlib`.
    cargo.args([
        "--crate-type",
        "cdylib",
        "--target",
        "wasm32-unknown-unknown",
        "--profile",
        cargo_profile,
    ]);
    // Splitting needs the relocations.
    cargo.args(["--", "-C", "link-arg=--emit-relocs"]);
    step::run(&mut cargo, FIX_BUILD)
}

/// Removes everything except hidden files, creating the folder if necessary.
fn empty_folder(folder: &Path) -> io::Result<()> {
    fs::create_dir_all(folder)?;
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            fs::remove_dir_all(entry.path())?;
        } else if !entry.file_name().to_string_lossy().starts_with('.') {
            fs::remove_file(entry.path())?;
        }
    }
    Ok(())
}

fn list_modules(folder: &Path) -> io::Result<Vec<OsString>> {
    let mut names = fs::read_dir(folder)?
        .map(|entry| Ok(entry?.file_name()))
        .collect::<io::Result<Vec<_>>>()?;
    names.retain(|name| Path::new(name).extension().is_some_and(|extension| extension == "wasm"));
    Ok(names)
}

/// Uses two threads, because the main module takes as long as all the others together.
fn optimize_all(
    workspace: &Workspace,
    modules: &[OsString],
    staging: &Path,
    dist: &Path,
) -> Result<(), Failure> {
    let optimize_named =
        |name: &OsString| optimize(workspace, &staging.join(name), &dist.join(name));
    thread::scope(|scope| {
        let main = scope.spawn(|| optimize_named(&MAIN_MODULE.into()));
        let others =
            modules.iter().filter(|name| *name != MAIN_MODULE).try_for_each(optimize_named);
        main.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)).and(others)
    })
}

fn optimize(workspace: &Workspace, module: &Path, output: &Path) -> Result<(), Failure> {
    let wasm_opt = workspace.web().join("node_modules/binaryen/bin/wasm-opt");
    let mut command = Command::new("node");
    command.arg(wasm_opt).args(PASSES).args(FEATURES).arg(module).arg("-o").arg(output);
    // The output is captured because wasm-opt warns about names that it then removes.
    step::read(&mut command, "remove app/web/node_modules, then try again")?;
    println!("   optimized {}", workspace.short(output).display());
    Ok(())
}
