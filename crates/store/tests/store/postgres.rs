//! A temporary Postgres server on a Unix socket, stopped on drop.

use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};
use std::os::unix::fs::{MetadataExt, chown};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;

pub struct Postgres {
    programs: PathBuf,
    folder: TempDir,
    /// The UID and GID to use when the tests run as root, which Postgres refuses.
    user: Option<(u32, u32)>,
}

impl Postgres {
    pub fn start() -> Self {
        let folder = tempfile::Builder::new().prefix("inquest-postgres-").tempdir().unwrap();
        let user = (folder.path().metadata().unwrap().uid() == 0).then(|| (id("-u"), id("-g")));
        if let Some((uid, gid)) = user {
            chown(folder.path(), Some(uid), Some(gid)).unwrap();
        }
        let postgres = Self { programs: programs(), folder, user };
        let data = postgres.folder.path().join("data");
        postgres.run(
            "initdb",
            &[
                "--auth=trust",
                "--username=inquest",
                "--encoding=UTF8",
                "--locale=C",
                "--no-sync",
                "-D",
            ],
            &data,
        );
        let options = format!(
            "-c listen_addresses='' -c unix_socket_directories='{}' -c fsync=off",
            postgres.folder.path().display()
        );
        let log = postgres.folder.path().join("log");
        postgres.run(
            "pg_ctl",
            &[
                "start",
                "--wait",
                "--silent",
                "--options",
                &options,
                "--log",
                &log.to_string_lossy(),
                "-D",
            ],
            &data,
        );
        postgres
    }

    /// Returns the URL of a new database.
    pub async fn create_database(&self, name: &str) -> String {
        let socket = self.folder.path().display();
        let url = |name: &str| format!("postgres://inquest@localhost/{name}?host={socket}");
        let mut connection = PgConnection::connect(&url("postgres")).await.unwrap();
        sqlx::raw_sql(AssertSqlSafe(format!("create database \"{name}\"")))
            .execute(&mut connection)
            .await
            .unwrap();
        connection.close().await.unwrap();
        url(name)
    }

    fn run(&self, program: &str, arguments: &[&str], data: &Path) {
        let mut command = Command::new(self.programs.join(program));
        command.args(arguments).arg(data).current_dir(self.folder.path()).env("LC_ALL", "C");
        if let Some((uid, gid)) = self.user {
            command.uid(uid).gid(gid);
        }
        // Use a file, because the server would inherit a pipe and keep it open.
        let output = self.folder.path().join(format!("{program}.out"));
        let file = std::fs::File::create(&output).unwrap();
        let status = command.stdout(file.try_clone().unwrap()).stderr(file).status();
        let status = status.expect("PostgreSQL is installed; `cargo xtask setup` does that");
        assert!(status.success(), "{program} failed: {}", std::fs::read_to_string(output).unwrap());
    }
}

impl Drop for Postgres {
    fn drop(&mut self) {
        self.run(
            "pg_ctl",
            &["stop", "--wait", "--silent", "--mode=immediate", "-D"],
            &self.folder.path().join("data"),
        );
    }
}

/// The folder that `cargo xtask` names, or the newest of Debian's. An empty path leaves the programs
/// to the search path.
#[expect(clippy::disallowed_methods, reason = "the test harness passes the folder")]
fn programs() -> PathBuf {
    if let Some(folder) = std::env::var_os("INQUEST_TEST_PG_BIN") {
        return folder.into();
    }
    let installed = std::fs::read_dir("/usr/lib/postgresql")
        .into_iter()
        .flatten()
        .map(|version| version.unwrap().path().join("bin"));
    let newest = installed.filter(|bin| bin.join("initdb").is_file()).max_by_key(|bin| {
        bin.parent()
            .and_then(Path::file_name)
            .and_then(|version| version.to_str()?.parse::<u32>().ok())
    });
    newest.unwrap_or_default()
}

fn id(which: &str) -> u32 {
    let output = Command::new("id").args([which, "postgres"]).output().unwrap();
    String::from_utf8(output.stdout)
        .unwrap()
        .trim()
        .parse()
        .expect("as root this test needs the user `postgres` of the Debian package")
}
