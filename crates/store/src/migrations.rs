//! Embedded migrations. Each has one file per database.

use crate::StoreError;
use crate::sql::{Database, sql};
use sqlx::migrate::{Migrate, MigrateError, Migration, MigrationType, Migrator};
use sqlx::{PgConnection, SqlSafeStr};

struct Script {
    number: i64,
    name: &'static str,
    sqlite: &'static str,
    postgres: &'static str,
}

macro_rules! script {
    ($number:literal, $prefix:literal, $name:literal) => {
        Script {
            number: $number,
            name: $name,
            sqlite: include_str!(concat!(
                "../../../migrations/sqlite/",
                $prefix,
                "_",
                $name,
                ".sql"
            )),
            postgres: include_str!(concat!(
                "../../../migrations/postgres/",
                $prefix,
                "_",
                $name,
                ".sql"
            )),
        }
    };
}

const SCRIPTS: &[Script] = &[
    script!(1, "0001", "ledgers"),
    script!(2, "0002", "people"),
    script!(3, "0003", "redaction_and_search"),
    script!(4, "0004", "disabled_accounts"),
    script!(5, "0005", "api_tokens"),
    script!(6, "0006", "shared_storage"),
    script!(7, "0007", "coordination"),
    script!(8, "0008", "access"),
    script!(9, "0009", "summaries"),
    script!(10, "0010", "deletions"),
    script!(11, "0011", "small_blobs"),
    script!(12, "0012", "agent_credentials"),
    script!(13, "0013", "alert_tokens"),
    script!(14, "0014", "imported_participants"),
];

/// The version of the current schema. A schema's version is the number of its migrations.
pub(crate) const LATEST: usize = SCRIPTS.len();

/// The migrations that lead to the schema of `version`.
pub(super) fn sqlite(version: usize) -> Migrator {
    migrator(SCRIPTS.get(..version).unwrap_or(SCRIPTS), |script| script.sqlite)
}

pub(crate) async fn read_version(database: &Database) -> Result<usize, StoreError> {
    let select = sql("read the schema's version", "select count(*) from _sqlx_migrations");
    let (count,): (i64,) = select.fetch_one(database).await?;
    Ok(count.try_into().unwrap_or_default())
}

/// Writes nothing if the schema is current, so that a read-only database can still be backed up.
pub(super) async fn upgrade_postgres(connection: &mut PgConnection) -> Result<(), MigrateError> {
    let migrator = migrator(SCRIPTS, |script| script.postgres);
    // A new database has no such table. The migrator reports any other failure.
    let applied =
        connection.list_applied_migrations(&migrator.table_name).await.unwrap_or_default();
    if applied.iter().map(|one| &one.checksum).eq(migrator.iter().map(|one| &one.checksum)) {
        return Ok(());
    }
    // `run` would make this future `!Send`.
    migrator.run_direct(None, connection, false).await
}

fn migrator(scripts: &[Script], select: fn(&Script) -> &'static str) -> Migrator {
    let migration = |script: &Script| {
        let text = select(script).into_sql_str();
        Migration::new(script.number, script.name.into(), MigrationType::Simple, text, false)
    };
    Migrator::with_migrations(scripts.iter().map(migration).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    fn check(folder: &str) {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../migrations").join(folder);
        let mut files: Vec<String> = std::fs::read_dir(folder)
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        files.sort();
        let listed: Vec<String> = SCRIPTS
            .iter()
            .map(|Script { number, name, .. }| format!("{number:04}_{name}.sql"))
            .collect();
        assert_eq!(files, listed);
    }

    #[test]
    fn every_file_for_sqlite_is_listed() {
        check("sqlite");
    }

    #[test]
    fn every_file_for_postgres_is_listed() {
        check("postgres");
    }

    #[tokio::test]
    async fn accounts_survive_the_upgrade_from_every_earlier_schema() {
        use crate::{DataFolder, SqliteStore};
        use sqlx::{SqlitePool, sqlite::SqliteConnectOptions};

        for version in 2..SCRIPTS.len() {
            let directory = tempfile::tempdir().unwrap();
            let folder = DataFolder::create(directory.path()).unwrap();
            let options = SqliteConnectOptions::new().filename(folder.database());
            let old = SqlitePool::connect_with(options.create_if_missing(true)).await.unwrap();
            sqlite(version).run(&old).await.unwrap();
            let insert = "insert into people \
                (actor_id, name, name_key, password_hash, admin, agent, created_at_us) \
                values ('a', 'Ada', 'ada', 'hash', 1, 0, 7)";
            sqlx::query(insert).execute(&old).await.unwrap();
            old.close().await;

            let people = SqliteStore::open(&folder).await.unwrap().people();
            let ada = people.find_enabled_person(&"a".into()).await.unwrap().unwrap();
            assert_eq!((ada.password_hash.as_str(), ada.admin), ("hash", true));
            assert_eq!(people.list_names().await.unwrap().0[&ada.actor].name, "Ada");
            assert_eq!(people.list_active_tokens(ada.created_at).await.unwrap(), []);
        }
    }
}
