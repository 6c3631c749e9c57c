use crate::support::{list, load};
use evidence::reading::Outcome::{self, CouldNotAsk, NoData, Value, Zero};
use evidence::responses::saved::{Kind, read_any};

const ALL: &[&str] = &["es7", "es8", "es9", "os2"];
const ES7: &[&str] = &["es7"];
const ES8: &[&str] = &["es8"];
const NEW: &[&str] = &["es8", "es9"];
const OLD: &[&str] = &["es7", "os2"];
const NOT_ES7: &[&str] = &["es8", "es9", "os2"];

const UNEXPECTED_JSON: &str =
    "the JSON is not a valid Elasticsearch or OpenSearch response to this request";
const UNSUPPORTED: &str = "the source does not support this request";
const TEXT_FIELD: &str = "the field is text and cannot be grouped or sorted by";

/// Engines, file and status, then the expected outcome, reason code and headline.
type Expected = (&'static [&'static str], &'static str, u16, Outcome, &'static str, &'static str);

const EXPECTED: &[Expected] = &[
    (ES7, "async_search", 400, CouldNotAsk, "not_offered", UNSUPPORTED),
    (NOT_ES7, "async_search", 400, CouldNotAsk, "not_offered", UNSUPPORTED),
    (
        ALL,
        "bulk_no_newline_400",
        400,
        CouldNotAsk,
        "refused_request",
        "the source refused the request",
    ),
    (ALL, "bulk_partial_failure", 200, CouldNotAsk, "not_search", UNEXPECTED_JSON),
    (ALL, "bulk_two", 200, CouldNotAsk, "not_search", UNEXPECTED_JSON),
    (ALL, "cat_indices", 200, Value, "", "2 indices"),
    (ALL, "cluster_health", 200, CouldNotAsk, "not_search", UNEXPECTED_JSON),
    (ALL, "count", 200, Value, "", "2400 hits"),
    (ALL, "count_invalid_400", 400, CouldNotAsk, "syntax", "the query is not valid"),
    (ALL, "esql", 405, CouldNotAsk, "not_offered", UNSUPPORTED),
    (ES8, "esql_rows", 200, Value, "", "1 row"),
    (ES8, "esql_stats", 200, Value, "", "1 row"),
    (ES8, "esql_syntax_400", 400, CouldNotAsk, "syntax", "the query is not valid"),
    (
        ES8,
        "esql_unknown_column_400",
        400,
        CouldNotAsk,
        "unknown_field",
        "the query names a field that the index does not have",
    ),
    (ES8, "esql_unknown_index_400", 400, CouldNotAsk, "no_such_index", "no such index"),
    (ALL, "field_caps", 200, Value, "", "3 fields"),
    (ALL, "field_caps_conflict", 200, Value, "", "2 fields"),
    (ALL, "index_create", 200, CouldNotAsk, "not_search", UNEXPECTED_JSON),
    (
        ALL,
        "index_create_again_400",
        400,
        CouldNotAsk,
        "refused_request",
        "the source refused the request",
    ),
    (ALL, "keyword_subfield_absent_zero_hits", 200, Zero, "", "0 hits"),
    (ALL, "mapping", 200, Value, "", "11 fields"),
    (ALL, "mapping_missing_404", 404, CouldNotAsk, "no_such_index", "no such index"),
    (ALL, "method_405", 405, CouldNotAsk, "not_offered", UNSUPPORTED),
    (ALL, "msearch", 200, CouldNotAsk, "not_search", UNEXPECTED_JSON),
    (ALL, "nodes_version", 200, CouldNotAsk, "not_search", UNEXPECTED_JSON),
    (ALL, "pit_open", 200, CouldNotAsk, "not_search", UNEXPECTED_JSON),
    (ALL, "resolve_index", 200, CouldNotAsk, "not_search", UNEXPECTED_JSON),
    (ES7, "root", 200, Value, "", "Elasticsearch 7.17.29"),
    (ES8, "root", 200, Value, "", "Elasticsearch 8.19.0"),
    (&["es9"], "root", 200, Value, "", "Elasticsearch 9.2.0"),
    (&["os2"], "root", 200, Value, "", "OpenSearch 2.19.6"),
    (ALL, "search_aggs", 200, Value, "", "6000 hits"),
    (ALL, "search_aggs_no_match", 200, Zero, "", "0 hits"),
    (ALL, "search_aggs_typed_keys", 200, Value, "", "10000 hits or more"),
    (ALL, "search_body_not_json_400", 400, CouldNotAsk, "syntax", "the query body is incomplete"),
    (ALL, "search_body_unknown_key_400", 400, CouldNotAsk, "syntax", "the query is not valid"),
    (ALL, "search_closed_index_400", 400, CouldNotAsk, "index_closed", "the index is closed"),
    (
        ALL,
        "search_content_type_406",
        406,
        CouldNotAsk,
        "bad_parameter",
        "the source refused the content type",
    ),
    (OLD, "search_date_histogram_old_interval", 200, Value, "", "10000 hits or more"),
    (
        NEW,
        "search_date_histogram_old_interval",
        400,
        CouldNotAsk,
        "syntax",
        "the query is not valid",
    ),
    (ALL, "search_missing_index_404", 404, CouldNotAsk, "no_such_index", "no such index"),
    (ALL, "search_missing_index_ignored", 200, CouldNotAsk, "no_such_index", "no such index"),
    (ALL, "search_partial_forbidden", 400, CouldNotAsk, "fielddata", TEXT_FIELD),
    (ALL, "search_partial_shards", 200, Value, "", "10000 hits or more"),
    (
        ALL,
        "search_percentiles_on_keyword_400",
        400,
        CouldNotAsk,
        "wrong_field_type",
        "the field type does not support this aggregation",
    ),
    (ALL, "search_query_string", 200, Value, "", "389 hits"),
    (ALL, "search_query_string_broken_400", 400, CouldNotAsk, "syntax", "the query is not valid"),
    (ALL, "search_query_string_unknown_field", 200, Zero, "", "0 hits"),
    (
        ALL,
        "search_result_window_400",
        400,
        CouldNotAsk,
        "result_window",
        "the requested hits exceed the result window limit",
    ),
    (
        ALL,
        "search_scripts",
        400,
        CouldNotAsk,
        "not_offered",
        "the source does not support this script language",
    ),
    (ALL, "search_slow_filter_path", 200, Value, "", "10000 hits or more"),
    (
        &["es7", "es8"],
        "search_timed_out",
        200,
        CouldNotAsk,
        "timed_out",
        "the search timed out before it found anything",
    ),
    (&["es9"], "search_timed_out", 200, Value, "", "8 hits or more"),
    (&["os2"], "search_timed_out", 200, Value, "", "12000 hits or more"),
    (NOT_ES7, "search_timeout_500", 500, CouldNotAsk, "timed_out", "the search timed out"),
    (
        OLD,
        "search_too_many_buckets",
        503,
        CouldNotAsk,
        "too_many_buckets",
        "the aggregation creates more buckets than the source allows",
    ),
    (
        NEW,
        "search_too_many_buckets",
        400,
        CouldNotAsk,
        "too_many_buckets",
        "the aggregation creates more buckets than the source allows",
    ),
    (ALL, "search_total_100", 200, Value, "", "100 hits or more"),
    (ALL, "search_total_as_int", 200, Value, "", "12000 hits"),
    (ALL, "search_total_default", 200, Value, "", "10000 hits or more"),
    (
        ALL,
        "search_total_false",
        200,
        CouldNotAsk,
        "not_counted",
        "the response contains neither hits nor a total",
    ),
    (ALL, "search_total_true", 200, Value, "", "12000 hits"),
    (ALL, "search_two_hits", 200, Value, "", "10000 hits or more"),
    (ALL, "search_unknown_query_400", 400, CouldNotAsk, "syntax", "the query is not valid"),
    (ALL, "search_unmapped_field_aggs", 200, NoData, "", "no values in the aggregations"),
    (ALL, "search_wildcard", 200, Value, "", "10000 hits or more"),
    (ALL, "search_wildcard_no_index", 200, CouldNotAsk, "no_such_index", "no such index"),
    (ALL, "search_wildcard_no_index_404", 404, CouldNotAsk, "no_such_index", "no such index"),
    (ALL, "sql", 405, CouldNotAsk, "not_offered", UNSUPPORTED),
    (ALL, "text_mapping", 200, Value, "", "5 fields"),
    (ALL, "text_term_keyword_hit", 200, Value, "", "1 hit"),
    (ALL, "text_term_zero_hits", 200, Zero, "", "0 hits"),
    (ALL, "text_terms_agg_400", 400, CouldNotAsk, "fielddata", TEXT_FIELD),
    (
        ALL,
        "unknown_path_400",
        400,
        CouldNotAsk,
        "bad_parameter",
        "the name of the index is not allowed",
    ),
];

#[test]
fn samples_match_their_expected_readings() {
    let mut mismatches = Vec::new();
    for (engines, file, status, outcome, code, headline) in EXPECTED {
        for engine in *engines {
            let reading = read_any(
                Kind::Search,
                *status,
                None,
                &load(&format!("search/{engine}/{file}.json")),
            );
            let actual = (
                reading.outcome,
                reading.reason.as_ref().map_or("", |reason| reason.code.as_str()),
                reading.headline.phrase(),
            );
            if actual != (*outcome, *code, (*headline).to_owned()) {
                mismatches.push(format!(
                    "{engine}/{file}: expected {:?}, found {actual:?}",
                    (outcome, code, headline)
                ));
            }
        }
    }
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}

#[test]
fn every_sample_has_an_expectation() {
    let covered: Vec<String> = EXPECTED
        .iter()
        .flat_map(|(engines, file, ..)| {
            engines.iter().map(move |engine| format!("search/{engine}/{file}.json"))
        })
        .collect();
    let files: Vec<String> =
        ALL.iter().flat_map(|engine| list(&format!("search/{engine}"))).collect();
    let missing: Vec<&String> = files.iter().filter(|file| !covered.contains(file)).collect();
    assert!(missing.is_empty(), "samples without an expectation: {missing:?}");
}
