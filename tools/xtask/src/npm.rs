//! Installs the npm packages. `app/chart-script/build.rs` includes this file, so it may use only the
//! standard library.

use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::process::Command;

const LOCKFILE: &str = "package-lock.json";

/// npm writes this file when an installation is complete, so an interrupted one is repeated.
const RECEIPT: &str = "node_modules/.package-lock.json";

/// Whether the packages in the folder `web` were installed after its lockfile last changed.
pub fn has_current_packages(web: &Path) -> bool {
    let [installed, locked] = [RECEIPT, LOCKFILE]
        .map(|file| fs::metadata(web.join(file)).and_then(|metadata| metadata.modified()).ok());
    installed.is_some() && installed >= locked
}

/// Installs the packages into the folder `web`, unless they are current.
pub fn install_packages(web: &Path) -> io::Result<()> {
    // Two build scripts of one release build get here, and `npm ci` starts by deleting the packages.
    let guard = File::open(web.join(LOCKFILE))?;
    if let Err(reason) = guard.lock() {
        // Some network file systems refuse the lock, which a single installation does not need.
        eprintln!("Continuing without a lock on {LOCKFILE}: {reason}");
    }
    if has_current_packages(web) {
        return Ok(());
    }
    // No package needs its install script; not running them keeps the set-up the same everywhere.
    run(Command::new("npm")
        .args(["ci", "--ignore-scripts", "--no-audit", "--no-fund"])
        .current_dir(web))
}

/// Runs npm or Node.js. An error names the program.
pub fn run(command: &mut Command) -> io::Result<()> {
    let cause = match command.status() {
        Ok(status) if status.success() => return Ok(()),
        Ok(status) => format!("failed ({status})"),
        Err(reason) => format!("could not be started: {reason}"),
    };
    Err(io::Error::other(format!("{} {cause}", command.get_program().display())))
}
