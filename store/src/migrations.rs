//! Embedded migrations. Add each new one to both lists, with the same number and name.

use sqlx::SqlSafeStr;
use sqlx::migrate::{Migration, MigrationType, Migrator};

/// Number, name and SQL.
type Script = (i64, &'static str, &'static str);

const SQLITE: [Script; 5] = [
    (1, "ledgers", include_str!("../../migrations/sqlite/0001_ledgers.sql")),
    (2, "people", include_str!("../../migrations/sqlite/0002_people.sql")),
    (
        3,
        "redaction_and_search",
        include_str!("../../migrations/sqlite/0003_redaction_and_search.sql"),
    ),
    (4, "disabled_accounts", include_str!("../../migrations/sqlite/0004_disabled_accounts.sql")),
    (5, "api_tokens", include_str!("../../migrations/sqlite/0005_api_tokens.sql")),
];

const POSTGRES: [Script; 5] = [
    (1, "ledgers", include_str!("../../migrations/postgres/0001_ledgers.sql")),
    (2, "people", include_str!("../../migrations/postgres/0002_people.sql")),
    (
        3,
        "redaction_and_search",
        include_str!("../../migrations/postgres/0003_redaction_and_search.sql"),
    ),
    (4, "disabled_accounts", include_str!("../../migrations/postgres/0004_disabled_accounts.sql")),
    (5, "api_tokens", include_str!("../../migrations/postgres/0005_api_tokens.sql")),
];

pub(super) fn sqlite() -> Migrator {
    migrator(&SQLITE)
}

pub(super) fn postgres() -> Migrator {
    migrator(&POSTGRES)
}

fn migrator(scripts: &[Script]) -> Migrator {
    let migration = |(number, name, text): &Script| {
        Migration::new(*number, (*name).into(), MigrationType::Simple, text.into_sql_str(), false)
    };
    Migrator::with_migrations(scripts.iter().map(migration).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    fn check(folder: &str, scripts: &[Script]) {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../migrations").join(folder);
        let mut files: Vec<String> = std::fs::read_dir(folder)
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        files.sort();
        let listed: Vec<String> =
            scripts.iter().map(|(number, name, _)| format!("{number:04}_{name}.sql")).collect();
        assert_eq!(files, listed);
    }

    #[test]
    fn every_file_for_sqlite_is_listed() {
        check("sqlite", &SQLITE);
    }

    #[test]
    fn every_file_for_postgres_is_listed() {
        check("postgres", &POSTGRES);
    }

    #[tokio::test]
    async fn accounts_survive_the_upgrade_from_every_earlier_schema() {
        use crate::{DataFolder, SqliteStore};
        use sqlx::{SqlitePool, sqlite::SqliteConnectOptions};

        for version in 2..SQLITE.len() {
            let directory = tempfile::tempdir().unwrap();
            let folder = DataFolder::create(directory.path()).unwrap();
            let options = SqliteConnectOptions::new().filename(folder.database());
            let old = SqlitePool::connect_with(options.create_if_missing(true)).await.unwrap();
            migrator(&SQLITE[..version]).run(&old).await.unwrap();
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

    #[test]
    fn both_databases_have_the_same_numbers_and_names() {
        let names = |scripts: &[Script]| {
            scripts.iter().map(|(number, name, _)| (*number, *name)).collect::<Vec<_>>()
        };
        assert_eq!(names(&SQLITE), names(&POSTGRES));
    }
}
