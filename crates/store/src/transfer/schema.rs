//! Finds the tables to copy, so that a new migration needs no change here.

use crate::{Storage, StoreError, migrations};
use sqlx::{Connection, PgPool, SqliteConnection};

/// Tables that are rebuilt from the events, or copied through the blob store.
const SKIPPED: [&str; 4] = ["docs", "summaries", "previews", "small_blobs"];

/// Orders by creation, which puts each table after those that it refers to.
const LIST_TABLES: &str = "select s.name from sqlite_schema s join pragma_table_list t using (name) \
     where t.type = 'table' and s.name not glob 'sqlite_*' and s.name <> '_sqlx_migrations' \
     order by s.rowid";

const FIND_COLUMN_TYPE: &str = "select atttypid::regtype::text from pg_attribute \
     where attrelid = $1::regclass and attname = $2";

pub(super) struct Table {
    pub name: String,
    pub columns: Vec<(String, ColumnType)>,
}

#[derive(Clone, Copy)]
pub(super) enum ColumnType {
    Boolean,
    Integer,
    Text,
    Bytes,
}

pub(super) struct Schema {
    /// The tables whose content exists nowhere else.
    pub tables: Vec<Table>,
    /// The columns of the search index that both databases have.
    pub search_index: Table,
}

impl Schema {
    /// Takes the names from an empty SQLite database of the same version, which has no other
    /// program's tables, and the types from Postgres, which distinguishes booleans from integers.
    pub async fn load(postgres: &Storage) -> Result<Self, StoreError> {
        let version = migrations::read_version(postgres.database()).await?;
        let loaded = match postgres.postgres_pool() {
            Some(pool) => Self::describe(pool, version).await,
            None => Err(sqlx::Error::Configuration("this needs a PostgreSQL database".into())),
        };
        loaded.map_err(StoreError::database("list the tables to copy"))
    }

    async fn describe(postgres: &PgPool, version: usize) -> sqlx::Result<Self> {
        let mut sqlite = SqliteConnection::connect("sqlite::memory:").await?;
        migrations::sqlite(version).run(&mut sqlite).await?;
        let names: Vec<String> = sqlx::query_scalar(LIST_TABLES).fetch_all(&mut sqlite).await?;
        let mut tables = Vec::new();
        for name in names.iter().filter(|name| !SKIPPED.contains(&name.as_str())) {
            tables.push(Table::describe(name, &mut sqlite, postgres).await?);
        }
        Ok(Self { tables, search_index: Table::describe("docs", &mut sqlite, postgres).await? })
    }
}

impl Table {
    async fn describe(
        name: &str,
        sqlite: &mut SqliteConnection,
        postgres: &PgPool,
    ) -> sqlx::Result<Self> {
        let query = sqlx::query_scalar("select name from pragma_table_info($1)").bind(name);
        let names: Vec<String> = query.fetch_all(sqlite).await?;
        let mut columns = Vec::new();
        for column in names {
            let query = sqlx::query_scalar(FIND_COLUMN_TYPE).bind(name).bind(&column);
            let type_name: String = query.fetch_one(postgres).await?;
            let column_type = match type_name.as_str() {
                "boolean" => ColumnType::Boolean,
                "bigint" => ColumnType::Integer,
                "text" => ColumnType::Text,
                "bytea" => ColumnType::Bytes,
                _ => return Err(sqlx::Error::TypeNotFound { type_name }),
            };
            columns.push((column, column_type));
        }
        Ok(Self { name: name.to_owned(), columns })
    }

    pub(crate) fn format_columns(&self) -> String {
        self.columns.iter().map(|(name, _)| format!("\"{name}\"")).collect::<Vec<_>>().join(", ")
    }
}
