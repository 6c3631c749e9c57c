//! `wasm-link MODULE FOLDER`: splits the compiled interface and generates its JavaScript bindings.
//!
//! Writes `inquest.js`, `inquest_bg.wasm`, the modules of the lazily loaded pages and their index
//! `parts.json` to `FOLDER`. This is a separate program so that `cargo xtask` starts without first
//! compiling these dependencies.

use std::collections::BTreeMap;
use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use wasm_bindgen_cli_support::Bindgen;

fn main() -> ExitCode {
    let arguments: Vec<PathBuf> = std::env::args_os().skip(1).map(PathBuf::from).collect();
    let [compiled, folder] = arguments.as_slice() else {
        eprintln!("usage: wasm-link MODULE FOLDER");
        return ExitCode::from(2);
    };
    let main_module = compiled.with_extension("main.wasm");
    match split(compiled, &main_module, folder)
        .and_then(|()| generate_bindings(&main_module, folder))
    {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("could not link {}: {error:#}", compiled.display());
            ExitCode::FAILURE
        }
    }
}

/// Moves the lazily loaded pages into modules of their own and writes the remainder to
/// `main_module`.
fn split(compiled: &Path, main_module: &Path, folder: &Path) -> Result<(), Box<dyn Error>> {
    let module = fs::read(compiled)?;
    let mut options = wasm_split_cli_support::Options::new(&module);
    options.output_dir = folder;
    options.main_out_path = main_module;
    options.link_name = "./parts.js";
    options.main_module = "./inquest.js";
    let files_by_page: BTreeMap<_, _> =
        wasm_split_cli_support::transform(options)?.prefetch_map.into_iter().collect();
    fs::write(folder.join("parts.json"), serde_json::to_vec(&files_by_page)?)?;
    Ok(())
}

fn generate_bindings(module: &Path, folder: &Path) -> Result<(), Box<dyn Error>> {
    Bindgen::new()
        .input_path(module)
        .out_name("inquest")
        .web(true)?
        .typescript(false)
        .omit_default_module_path(false)
        // Generic view types make the function names several times larger than the code.
        .demangle(false)
        .remove_name_section(true)
        // The split modules import what the linker exported.
        .keep_lld_exports(true)
        .generate(folder)?;
    Ok(())
}
