//! `cargo xtask dist`: packs the release binary and the source, with checksums.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::build::{self, Linking};
use crate::step::{self, Failure, Steps};
use crate::web;
use crate::workspace::Workspace;

const VERSION: &str = env!("CARGO_PKG_VERSION");
const NEEDS_DPKG: &str =
    "build the Debian package on Debian or Ubuntu; the tarball of `dist` does not need it";

/// Files of the checkout and where they are installed.
const FILES: [(&str, &str); 11] = [
    ("tools/xtask/packaging/inquest.toml", "etc/inquest/inquest.toml"),
    ("tools/xtask/packaging/inquest.service", "usr/lib/systemd/system/inquest.service"),
    ("LICENSE", "usr/share/doc/inquest/copyright"),
    ("README.md", "usr/share/doc/inquest/README.md"),
    ("ARCHITECTURE.md", "usr/share/doc/inquest/ARCHITECTURE.md"),
    ("CHANGELOG.md", "usr/share/doc/inquest/CHANGELOG.md"),
    ("CONTRIBUTING.md", "usr/share/doc/inquest/CONTRIBUTING.md"),
    ("GUARANTEES.md", "usr/share/doc/inquest/GUARANTEES.md"),
    ("SECURITY.md", "usr/share/doc/inquest/SECURITY.md"),
    ("STORAGE.md", "usr/share/doc/inquest/STORAGE.md"),
    ("docs", "usr/share/doc/inquest/docs"),
];

const COMPLETIONS: [(&str, &str); 3] = [
    ("bash", "usr/share/bash-completion/completions/inquest"),
    ("zsh", "usr/share/zsh/vendor-completions/_inquest"),
    ("fish", "usr/share/fish/vendor_completions.d/inquest.fish"),
];

/// Tells `app/assets/build.rs` to embed the assets as they are.
const PREBUILT: (&str, &str) = (
    "app/assets/PREBUILT",
    "The web assets in app/web/dist are already built. After changing the source, build with \
     `cargo xtask build`.\n",
);

/// Where `app/chart-script/build.rs` looks for a script that is already bundled.
const PREBUILT_CHART_SCRIPT: &str = "app/chart-script/prebuilt.js";

/// Packs `binary`, or a fresh release build and its source, into `TARGET/dist`.
pub(crate) fn run(steps: &mut Steps, binary: Option<&Path>) -> Result<(), Failure> {
    let program = match binary {
        Some(given) => given.to_owned(),
        None => build::build_binary(steps, Linking::Optimized)?,
    };
    let workspace = Workspace::find()?;
    let output = workspace.target.join("dist");
    let name = format!("inquest-{VERSION}-{}-{}", std::env::consts::ARCH, std::env::consts::OS);
    let tree = output.join(&name);
    steps.run("tarball", || {
        step::run(Command::new("rm").arg("-rf").arg(&output), "check who owns the folder")?;
        stage(&workspace.root, &program, &tree)?;
        archive(&output, &name)
    })?;
    // The web assets of another binary are unknown.
    if binary.is_none() {
        steps.run("source archive", || {
            let chart_script = workspace.target.join("drawing.js");
            web::bundle_chart_script(&workspace, &chart_script)?;
            pack_source(&workspace.root, &chart_script, &output)
        })?;
    }
    steps.run("Debian package", || pack_debian(&workspace.root, &tree, &output))?;
    steps.run("checksums", || write_checksums(&output))?;
    println!("\nThe packages are in {}", output.display());
    Ok(())
}

/// Packs `binary` as a Debian package in `output`, and keeps the other files of that folder.
pub(crate) fn write_debian_package(binary: &Path, output: &Path) -> Result<(), Failure> {
    let root = Workspace::find()?.root;
    let tree = output.join(format!("inquest-staging-{}", std::process::id()));
    let packed = stage(&root, binary, &tree).and_then(|()| pack_debian(&root, &tree, output));
    packed.and(fs::remove_dir_all(&tree).map_err(|reason| write_failure(&tree, &reason)))
}

/// Lays out the installed files under `tree`.
fn stage(root: &Path, binary: &Path, tree: &Path) -> Result<(), Failure> {
    let installed = tree.join("usr/bin/inquest");
    copy(binary, &installed)?;
    for (source, destination) in FILES {
        copy(&root.join(source), &tree.join(destination))?;
    }
    for (shell, destination) in COMPLETIONS {
        let script = step::read(
            Command::new(&installed).args(["completions", shell]),
            "rebuild the binary",
        )?;
        write(&tree.join(destination), &script)?;
    }
    Ok(())
}

/// Packs the tracked files and the built web assets, which then install without Node.js.
fn pack_source(root: &Path, chart_script: &Path, output: &Path) -> Result<(), Failure> {
    let name = format!("inquest-{VERSION}-source");
    let tree = output.join(&name);
    let tracked = step::read(
        Command::new("git").args(["ls-files", "-z"]).current_dir(root),
        "run it in a git checkout",
    )?;
    for file in tracked.split_terminator('\0') {
        copy(&root.join(file), &tree.join(file))?;
    }
    copy(&root.join("app/web/dist/."), &tree.join("app/web/dist"))?;
    copy(chart_script, &tree.join(PREBUILT_CHART_SCRIPT))?;
    write(&tree.join(PREBUILT.0), PREBUILT.1)?;
    archive(output, &name)
}

/// Packs the folder `name` of `output` as `name.tar.gz`.
fn archive(output: &Path, name: &str) -> Result<(), Failure> {
    let mut tar = Command::new("tar");
    tar.args(["--owner=0", "--group=0", "-czf", &format!("{name}.tar.gz"), name]);
    step::run(tar.current_dir(output), "install tar")
}

/// Writes `FILE.sha256` beside each package, so that several machines can add to one release.
fn write_checksums(output: &Path) -> Result<(), Failure> {
    let script = r#"for file in *.tar.gz *.deb; do sha256sum "$file" > "$file.sha256"; done"#;
    step::run(Command::new("sh").args(["-ec", script]).current_dir(output), "install sha256sum")
}

fn pack_debian(root: &Path, tree: &Path, output: &Path) -> Result<(), Failure> {
    let architecture = step::read(Command::new("dpkg").arg("--print-architecture"), NEEDS_DPKG)?;
    let glibc = step::read(Command::new("getconf").arg("GNU_LIBC_VERSION"), NEEDS_DPKG)?;
    let (architecture, glibc) = (architecture.trim(), glibc.trim().trim_start_matches("glibc "));
    let control = format!(
        "Package: inquest\nVersion: {VERSION}\nArchitecture: {architecture}\nSection: admin\nPriority: optional\n\
         Maintainer: Inquest maintainers\nDepends: libc6 (>= {glibc}), libgcc-s1, passwd, ca-certificates\n\
         Recommends: git\n\
         Description: Dashboard for investigating incidents\n"
    );
    let metadata = tree.join("DEBIAN");
    write(&metadata.join("control"), &control)?;
    write(&metadata.join("conffiles"), "/etc/inquest/inquest.toml\n")?;
    for script in ["postinst", "prerm"] {
        copy(&root.join("tools/xtask/packaging").join(script), &metadata.join(script))?;
    }
    // dpkg-deb refuses the modes that a strict umask produces.
    step::run(
        Command::new("chmod").args(["-R", "u=rwX,go=rX"]).arg(tree),
        "check who owns the folder",
    )?;
    step::run(
        Command::new("dpkg-deb").args(["--root-owner-group", "--build"]).arg(tree).arg(output),
        NEEDS_DPKG,
    )
}

fn copy(source: &Path, destination: &Path) -> Result<(), Failure> {
    create_parent(destination)?;
    step::read(
        Command::new("cp").args(["-R", "--"]).arg(source).arg(destination),
        "check that the file exists",
    )
    .map(drop)
}

fn write(file: &Path, text: &str) -> Result<(), Failure> {
    create_parent(file)?;
    fs::write(file, text).map_err(|reason| write_failure(file, &reason))
}

fn create_parent(file: &Path) -> Result<(), Failure> {
    file.parent().map_or(Ok(()), fs::create_dir_all).map_err(|reason| write_failure(file, &reason))
}

fn write_failure(file: &Path, reason: &std::io::Error) -> Failure {
    Failure::new(
        format!("write {}", file.display()),
        reason,
        "check the free space and who owns the folder",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_source_archive_has_tracked_files_and_built_assets_and_a_checksum() {
        let root = std::env::temp_dir().join(format!("xtask-dist-{}", std::process::id()));
        let shell = |script: &str| {
            step::read(Command::new("sh").args(["-ec", script]).current_dir(&root), "").unwrap()
        };
        for file in [".cargo/config.toml", "app/web/dist/.gitkeep"] {
            write(&root.join(file), "").unwrap();
        }
        shell("git init -q; git add .; touch secrets.env drawing.js app/web/dist/inquest.js.br");

        pack_source(&root, &root.join("drawing.js"), &root.join("out")).unwrap();
        shell("touch out/inquest.deb");
        write_checksums(&root.join("out")).unwrap();

        let files = shell("tar -tf out/*.tar.gz | grep -v '/$' | cut -d/ -f2- | LC_ALL=C sort");
        let checked = shell("cd out; LC_ALL=C sha256sum --check *.sha256");
        fs::remove_dir_all(&root).unwrap();
        assert_eq!(
            files.lines().collect::<Vec<_>>(),
            [
                ".cargo/config.toml",
                "app/assets/PREBUILT",
                "app/chart-script/prebuilt.js",
                "app/web/dist/.gitkeep",
                "app/web/dist/inquest.js.br"
            ]
        );
        assert_eq!(checked.matches(": OK").count(), 2, "{checked}");
    }
}
