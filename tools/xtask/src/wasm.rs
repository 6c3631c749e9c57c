//! Compiles the interface to WebAssembly, splits it and optimizes it.

use std::ffi::OsString;
use std::path::Path;
use std::process::Command;
use std::{fs, io};

use crate::step::{self, FIX_BUILD, Failure, Task};
use crate::toolchain::WASM_TARGET;
use crate::web::Profile;
use crate::workspace::{FLAG_VARIABLES, Workspace};

/// The module that every page loads.
const MAIN_MODULE: &str = "inquest_bg.wasm";

/// The JavaScript functions that the main module imports.
const BINDINGS: &str = "inquest.js";

/// The script in `app/web` that makes the main module and its bindings compress better.
const SHRINK_SCRIPT: &str = "shrink.mjs";

/// Lists the modules of each lazily loaded page, for the server.
const PARTS_INDEX: &str = "parts.json";

/// Says what a folder was built from. It is written last, so an interrupted build is repeated.
const STAMP: &str = "stamp";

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

/// Selects the interface as the browser runs it, for `cargo rustc` or `cargo clippy`.
pub const BROWSER_BUILD: [&str; 7] = [
    "--package=app",
    "--lib",
    "--no-default-features",
    "--features",
    "hydrate",
    "--target",
    WASM_TARGET,
];

/// Writes the modules to `app/web/dist`, and their bindings to `app/web/.bindgen` for the bundler.
pub fn build(workspace: &Workspace, profile: Profile) -> Result<(), Failure> {
    let cargo_profile = match profile {
        Profile::Development => "wasm-dev",
        Profile::Test => "wasm-test",
        Profile::Release => "wasm",
    };
    compile(workspace, cargo_profile)?;
    // Cargo locks each profile's folder, and the server may be compiling in the default one.
    let build_linker = ["build", "--package", "wasm-link", "--profile", "wasm-dev"];
    step::run(workspace.cargo().args(build_linker), FIX_BUILD)?;

    let output = workspace.target.join(WASM_TARGET).join(cargo_profile);
    let compiled = output.join("app.wasm");
    let linker = workspace.target.join("wasm-dev").join("wasm-link");
    // Each profile keeps its linked modules, so alternating between them repeats no work.
    let linked = output.join("linked");
    let inputs = [&compiled, &linker, &workspace.web().join(SHRINK_SCRIPT)];
    let stamp = format!(
        "{compiled:?} {PASSES:?} {:?}",
        inputs.map(|file| fs::metadata(file).and_then(|file| file.modified()))
    );
    if !has_stamp(&linked, &stamp) {
        empty_folder(&linked).map_err(describe_io_failure)?;
        let next = "check that wasm-bindgen and wasm-bindgen-cli-support have the same version in Cargo.toml";
        step::run(Command::new(linker).arg(&compiled).arg(&linked), next)?;
        if profile == Profile::Release {
            optimize_all(workspace, &linked)?;
        }
        fs::write(linked.join(STAMP), &stamp).map_err(describe_io_failure)?;
    }
    publish(workspace, &linked, &stamp).map_err(describe_io_failure)
}

/// Makes a Cargo command ignore personal compiler flags, which are meant for ordinary native builds.
pub fn drop_personal_flags(cargo: &mut Command) {
    for (name, _) in FLAG_VARIABLES {
        cargo.env_remove(name);
    }
}

fn compile(workspace: &Workspace, cargo_profile: &str) -> Result<(), Failure> {
    let mut cargo = workspace.cargo();
    drop_personal_flags(&mut cargo);
    cargo.arg("rustc").args(BROWSER_BUILD).args(["--profile", cargo_profile]);
    // Set here because Cargo skips LTO for a crate whose manifest lists both `cdylib` and `rlib`.
    cargo.args(["--crate-type", "cdylib"]);
    // Splitting needs the relocations.
    cargo.args(["--", "-C", "link-arg=--emit-relocs"]);
    step::run(&mut cargo, FIX_BUILD)
}

fn has_stamp(folder: &Path, stamp: &str) -> bool {
    fs::read_to_string(folder.join(STAMP)).is_ok_and(|previous| previous == stamp)
}

/// Copies the linked files into the checkout, unless they are there already.
fn publish(workspace: &Workspace, linked: &Path, stamp: &str) -> io::Result<()> {
    let (bindings, dist) = (workspace.web().join(".bindgen"), workspace.web().join("dist"));
    if has_stamp(&bindings, stamp) && dist.join(format!("{MAIN_MODULE}.br")).exists() {
        return Ok(());
    }
    empty_folder(&bindings)?;
    empty_folder(&dist)?;
    copy_bindings(linked, &bindings)?;
    for name in list_modules(linked)?.into_iter().chain([PARTS_INDEX.into()]) {
        fs::copy(linked.join(&name), dist.join(&name))?;
    }
    fs::write(bindings.join(STAMP), stamp)
}

/// Copies the scripts in `source` and its subfolders.
fn copy_bindings(source: &Path, destination: &Path) -> io::Result<()> {
    fs::create_dir_all(destination)?;
    for entry in fs::read_dir(source)? {
        let entry = entry?;
        let (path, copy) = (entry.path(), destination.join(entry.file_name()));
        if path.is_dir() {
            copy_bindings(&path, &copy)?;
        } else if path.extension().is_some_and(|extension| extension == "js") {
            fs::copy(path, copy)?;
        }
    }
    Ok(())
}

fn describe_io_failure(reason: io::Error) -> Failure {
    Failure::new(
        "write the linked wasm modules",
        reason,
        "check the free space, and who owns app/web and the target folder",
    )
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

/// Optimizes the modules in place. Uses two threads, because the main module takes as long as all
/// the others together.
fn optimize_all(workspace: &Workspace, folder: &Path) -> Result<(), Failure> {
    let modules = list_modules(folder).map_err(describe_io_failure)?;
    let mut parts = modules.iter().filter(|name| *name != MAIN_MODULE);
    step::run_together(vec![
        Task::new("optimizing the main module", || {
            optimize(workspace, &folder.join(MAIN_MODULE))?;
            shrink_main_module(workspace, folder)
        }),
        Task::new("optimizing the other modules", move || {
            parts.try_for_each(|name| optimize(workspace, &folder.join(name)))
        }),
    ])
}

fn shrink_main_module(workspace: &Workspace, folder: &Path) -> Result<(), Failure> {
    let mut command = Command::new("node");
    command.arg(workspace.web().join(SHRINK_SCRIPT));
    command.arg(folder.join(MAIN_MODULE)).arg(folder.join(BINDINGS)).args(FEATURES);
    step::run(&mut command, "adapt that script to the output of this version of wasm-bindgen")
}

fn optimize(workspace: &Workspace, module: &Path) -> Result<(), Failure> {
    let wasm_opt = workspace.web().join("node_modules/binaryen/bin/wasm-opt");
    let mut command = Command::new("node");
    command.arg(wasm_opt).args(PASSES).args(FEATURES).arg(module).arg("-o").arg(module);
    // The output is captured because wasm-opt warns about names that it then removes.
    step::read(&mut command, "remove app/web/node_modules, then try again")?;
    println!("   optimized {}", workspace.short(module).display());
    Ok(())
}
