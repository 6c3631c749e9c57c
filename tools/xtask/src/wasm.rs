//! Compiles the interface to WebAssembly, splits it and optimizes it.

use std::ffi::OsString;
use std::path::Path;
use std::process::{Command, Stdio};
use std::{fs, io};

use crate::step::{self, FIX_BUILD, Failure};
use crate::toolchain::WASM_TARGET;
use crate::web::Profile;
use crate::workspace::{FLAG_VARIABLES, Workspace};

/// The module that every page loads.
const MAIN_MODULE: &str = "inquest_bg.wasm";

/// The JavaScript functions that the main module imports.
const BINDINGS: &str = "inquest.js";

/// The script in `app/web` that optimizes every module.
const OPTIMIZE_SCRIPT: &str = "optimize.mjs";

/// The script in `app/web` that makes the main module and its bindings compress better.
const SHRINK_SCRIPT: &str = "shrink.mjs";

/// The code in `app/web` that those two scripts share.
const REWRITE_SCRIPT: &str = "rewrite-wasm.mjs";

/// Lists the modules of each lazily loaded page, for the server.
const PARTS_INDEX: &str = "parts.json";

/// Says what a folder was built from. It is written last, so an interrupted build is repeated.
const STAMP: &str = "stamp";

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
    let scripts =
        [OPTIMIZE_SCRIPT, SHRINK_SCRIPT, REWRITE_SCRIPT].map(|name| workspace.web().join(name));
    let inputs = [&compiled, &linker].into_iter().chain(&scripts);
    let modified: Vec<_> =
        inputs.map(|file| fs::metadata(file).and_then(|file| file.modified())).collect();
    let stamp = format!("{compiled:?} {modified:?}");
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

/// Optimizes the modules in place.
fn optimize_all(workspace: &Workspace, folder: &Path) -> Result<(), Failure> {
    let modules = list_modules(folder).map_err(describe_io_failure)?;
    let mut optimize = Command::new("node");
    optimize.arg(workspace.web().join(OPTIMIZE_SCRIPT)).args(modules).current_dir(folder);
    // Only the progress is shown, because Binaryen warns about names that it then removes.
    optimize.stdout(Stdio::inherit());
    step::read(&mut optimize, "remove app/web/node_modules, then try again")?;

    let mut shrink = Command::new("node");
    shrink.arg(workspace.web().join(SHRINK_SCRIPT));
    shrink.arg(folder.join(MAIN_MODULE)).arg(folder.join(BINDINGS));
    step::run(&mut shrink, "adapt that script to the output of this version of wasm-bindgen")
}
