//! External programs that tasks need besides the compilers. Only `cargo xtask setup` installs them.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use crate::step::{self, Failure};

/// Names the folder of PostgreSQL's server programs, for this task and for the tests.
pub const POSTGRES_FOLDER_VARIABLE: &str = "INQUEST_TEST_PG_BIN";

/// The search engine's libraries are compiled for this release.
const MIN_JAVA_VERSION: u32 = 17;

/// A required program.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Program {
    /// Any of these will do.
    names: &'static [&'static str],
    /// The Debian packages that provide it, in order of preference.
    pub packages: &'static [&'static str],
    purpose: &'static str,
}

pub const CHROMIUM: Program = Program {
    names: &["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"],
    packages: &["chromium-headless-shell", "chromium"],
    purpose: "browser tests",
};
pub const FULL_CHROMIUM: Program = Program {
    names: &["chromium", "chromium-browser", "google-chrome"],
    packages: &["chromium"],
    purpose: "measurements in a browser",
};
pub const PROMETHEUS: Program =
    Program { names: &["prometheus"], packages: &["prometheus"], purpose: "a source of metrics" };
pub const PROMTOOL: Program =
    Program { names: &["promtool"], packages: &["prometheus"], purpose: "past metrics" };
pub const VICTORIA_METRICS: Program = Program {
    names: &["victoria-metrics"],
    packages: &["victoria-metrics"],
    purpose: "a second source of metrics",
};
pub const ALERTMANAGER: Program = Program {
    names: &["prometheus-alertmanager", "alertmanager"],
    packages: &["prometheus-alertmanager"],
    purpose: "webhook tests",
};
pub const POSTGRES: Program =
    Program { names: &["initdb"], packages: &["postgresql"], purpose: "a PostgreSQL server" };
pub const PGBOUNCER: Program =
    Program { names: &["pgbouncer"], packages: &["pgbouncer"], purpose: "a connection pooler" };
pub const JDK: Program = Program {
    names: &["javac"],
    packages: &["default-jdk-headless"],
    purpose: "a search engine and Kafka; JDK 17 or newer",
};
pub const MAVEN: Program = Program {
    names: &["mvn"],
    packages: &["maven"],
    purpose: "the jars of the search engine and Kafka",
};
pub const NGINX: Program =
    Program { names: &["nginx"], packages: &["nginx"], purpose: "a reverse proxy" };
pub const OPENSSL: Program =
    Program { names: &["openssl"], packages: &["openssl"], purpose: "test certificates" };
pub const GIT: Program =
    Program { names: &["git"], packages: &["git"], purpose: "a source of code" };
pub const PYTHON: Program = Program {
    names: &["python3"],
    packages: &["python3"],
    purpose: "compatibility checks, and a second SQLite client",
};
pub const PYFLAKES: Program = Program {
    names: &["pyflakes3", "pyflakes"],
    packages: &["pyflakes3"],
    purpose: "linting the generators of test data",
};
pub const PYTHON_VENV: Program = Program {
    names: &["python3"],
    packages: &["python3-venv"],
    purpose: "its module venv, for packages from PyPI",
};
pub const FAKETIME: Program = Program {
    names: &["faketime"],
    packages: &["faketime"],
    purpose: "a server whose clock stands at the time of a recording",
};
pub const VALGRIND: Program =
    Program { names: &["valgrind"], packages: &["valgrind"], purpose: "instruction counts" };
pub const DEBOOTSTRAP: Program = Program {
    names: &["debootstrap"],
    packages: &["debootstrap"],
    purpose: "a minimal system to install the package in",
};
pub const NSPAWN: Program = Program {
    names: &["systemd-nspawn"],
    packages: &["systemd-container"],
    purpose: "a container that boots systemd",
};
pub const NSENTER: Program =
    Program { names: &["nsenter"], packages: &["util-linux"], purpose: "commands in a container" };
pub const BUILDAH: Program =
    Program { names: &["buildah"], packages: &["buildah"], purpose: "the container image" };
pub const PNGQUANT: Program =
    Program { names: &["pngquant"], packages: &["pngquant"], purpose: "small screenshots" };

/// Required by the lab.
pub const SOURCES: [Program; 4] = [PROMETHEUS, PROMTOOL, JDK, MAVEN];

impl Program {
    /// The program's name and purpose.
    pub fn describe(self) -> String {
        format!("{} ({})", self.names.join(" or "), self.purpose)
    }

    fn is_present(self) -> bool {
        match self {
            POSTGRES => find_postgres_folder().is_some(),
            JDK => step::read(Command::new("javac").arg("--version"), "")
                .is_ok_and(|text| parse_java_version(&text) >= Some(MIN_JAVA_VERSION)),
            // Debian packages this part of venv separately.
            PYTHON_VENV => {
                step::read(Command::new("python3").args(["-c", "import ensurepip"]), "").is_ok()
            }
            CHROMIUM | FULL_CHROMIUM if let Some(chosen) = read_variable("INQUEST_CHROMIUM") => {
                find(&chosen).is_some()
            }
            _ => self.names.iter().any(|name| find(name).is_some()),
        }
    }
}

/// Fails, with instructions, unless every program is installed.
pub fn require(needed: &[Program]) -> Result<(), Failure> {
    let missing = list_missing(needed);
    if missing.is_empty() { Ok(()) } else { Err(describe_missing(&missing)) }
}

/// Those of `needed` that are not installed, each once.
pub fn list_missing(needed: &[Program]) -> Vec<Program> {
    let mut missing = Vec::new();
    for program in needed {
        if !missing.contains(program) && !program.is_present() {
            missing.push(*program);
        }
    }
    missing
}

fn describe_missing(missing: &[Program]) -> Failure {
    let list: Vec<String> = missing.iter().map(|program| program.describe()).collect();
    let mut packages: Vec<&str> =
        missing.iter().filter_map(|program| program.packages.last().copied()).collect();
    packages.dedup();
    let next = format!(
        "put them in the search path. Debian's packages are: {}. \
         `cargo xtask setup` installs those that the tests need",
        packages.join(" ")
    );
    Failure::new(
        "find every program that is needed",
        format!("not installed: {}", list.join(", ")),
        next,
    )
}

/// Finds a program by its name or path. Debian keeps nginx and PgBouncer in `/usr/sbin`, outside an
/// ordinary user's search path.
pub fn find(name: impl AsRef<Path>) -> Option<PathBuf> {
    let search_path = read_variable("PATH").unwrap_or_default();
    env::split_paths(&search_path)
        .chain([PathBuf::from("/usr/sbin")])
        .map(|folder| folder.join(&name))
        .find(|path| path.is_file())
}

/// The folder of PostgreSQL's server programs: the one that the user named, the one in the search
/// path, or the newest of Debian's.
pub fn find_postgres_folder() -> Option<PathBuf> {
    let has_server = |folder: &PathBuf| folder.join("initdb").is_file();
    if let Some(chosen) = read_variable(POSTGRES_FOLDER_VARIABLE) {
        return Some(PathBuf::from(chosen)).filter(has_server);
    }
    if let Some(initdb) = find("initdb") {
        // A link may have been made for only some of the programs.
        return Some(fs::canonicalize(initdb).ok()?.parent()?.to_owned());
    }
    let debian = Path::new("/usr/lib/postgresql");
    let entries = fs::read_dir(debian).ok()?.flatten();
    let mut versions: Vec<u32> =
        entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok()).collect();
    versions.sort_unstable();
    versions.iter().map(|version| debian.join(version.to_string()).join("bin")).rfind(has_server)
}

/// The first number of a version such as `javac 17.0.15` or `javac 25-ea`.
fn parse_java_version(text: &str) -> Option<u32> {
    text.strip_prefix("javac ")?.split(|letter: char| !letter.is_ascii_digit()).next()?.parse().ok()
}

/// Whether this task runs as the superuser.
pub fn is_root() -> bool {
    step::read(Command::new("id").arg("-u"), "").is_ok_and(|id| id.trim() == "0")
}

/// The value of an environment variable.
#[expect(clippy::disallowed_methods, reason = "xtask's only access to its settings")]
pub fn read_variable(name: &str) -> Option<String> {
    env::var(name).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_lists_each_program_and_package_once() {
        let text = describe_missing(&[PROMETHEUS, PROMTOOL]).to_string();
        assert!(
            text.contains("prometheus (a source of metrics), promtool (past metrics)"),
            "{text}"
        );
        assert!(text.contains("packages are: prometheus. "), "{text}");
    }

    #[test]
    fn a_program_is_present_under_any_of_its_names() {
        let absent = Program { names: &["no-such-program"], packages: &[], purpose: "" };
        let renamed = Program { names: &["no-such-program", "sh"], ..absent };
        assert!(list_missing(&[absent, renamed, absent]) == [absent]);
    }

    #[test]
    fn java_versions_are_read_as_javac_prints_them() {
        let texts = ["javac 17.0.15\n", "javac 25-ea\n", "javac 1.8.0_452\n", "Usage"];
        assert_eq!(texts.map(parse_java_version), [Some(17), Some(25), Some(1), None]);
    }
}
