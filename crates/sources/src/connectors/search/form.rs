//! Turns a query form into a search.

use crate::config::SourceConfig;
use crate::connectors::{FieldName, FormError, QueryForm};
use evidence::import::paste::build_kql_search;
use evidence::query::QuerySpec;
use evidence::query::kql::Kql;

const DEFAULT_SIZE: u32 = 20;

pub(super) fn build_query(
    source: &SourceConfig,
    form: &QueryForm<'_>,
) -> Result<QuerySpec, FormError> {
    let index = match form.field(FieldName::Index) {
        "" => source.index.clone(),
        own => own.to_owned(),
    };
    let time_field = match form.field(FieldName::TimeField) {
        "" => source.time_field.clone(),
        // Send the body as pasted, without adding a time filter.
        "-" => String::new(),
        own => own.to_owned(),
    };
    let (text, size) = (form.text.to_owned(), form.parse_size()?.unwrap_or(DEFAULT_SIZE));
    match form.language.key.as_str() {
        "dsl" => build_dsl(text, &index, &time_field),
        "kql" => build_kql(&Kql { text, size }, &index, &time_field),
        "esql" => Ok(QuerySpec::esql(text, &time_field)),
        _ => Ok(QuerySpec::lucene(index, text, time_field, size)),
    }
}

fn build_kql(kql: &Kql, index: &str, time_field: &str) -> Result<QuerySpec, FormError> {
    build_kql_search(kql, index, time_field)
        .map_err(|cause| FormError::new("could not read the KQL", cause))
}

/// Refuses a body that would be displayed as KQL which it is not the translation of, or as a search
/// of the log explorer.
fn build_dsl(text: String, index: &str, time_field: &str) -> Result<QuerySpec, FormError> {
    let spec = QuerySpec::dsl(index, text, time_field);
    if spec.exploration().is_some() {
        return Err(FormError {
            hint: Some("Remove that key."),
            ..FormError::new("could not run the query", "Query DSL has no key \"explore\"")
        });
    }
    match spec.kql() {
        Some(kql) if build_kql(&kql, index, time_field)? != spec => Err(FormError {
            hint: Some("Choose the language KQL."),
            ..FormError::new("could not run the query", "Query DSL has no key \"kql\"")
        }),
        _ => Ok(spec),
    }
}
