//! Titles a Query DSL search by what it groups by and what it looks for.

use serde_json::Value;

/// A title such as "Logs by tenant (status: 504)". `None` if the body has neither part.
pub(super) fn describe(body: &str) -> Option<String> {
    let body: Value = serde_json::from_str(body).ok()?;
    let (mut groups, mut filters) = (Vec::new(), Vec::new());
    collect_groups(&body, &mut groups);
    collect_filters(body.get("query").unwrap_or(&Value::Null), &mut filters);
    if groups.is_empty() {
        return (!filters.is_empty()).then(|| format!("Logs matching {}", filters.join(", ")));
    }
    let mut title = format!("Logs by {}", groups.join(", "));
    title.extend((!filters.is_empty()).then(|| format!(" ({})", filters.join(", "))));
    Some(title)
}

fn collect_groups<'a>(parent: &'a Value, groups: &mut Vec<&'a str>) {
    let aggregations = parent.get("aggs").or(parent.get("aggregations"));
    for aggregation in
        aggregations.and_then(Value::as_object).into_iter().flat_map(|all| all.values())
    {
        let field = aggregation.pointer("/terms/field").and_then(Value::as_str).map(name_field);
        let group = field.or(aggregation.get("date_histogram").map(|_| "time"));
        if let Some(group) = group.filter(|group| !groups.contains(group)) {
            groups.push(group);
        }
        collect_groups(aggregation, groups);
    }
}

/// Lists only the conditions that every hit meets.
fn collect_filters(clause: &Value, filters: &mut Vec<String>) {
    for inner in clause.as_array().into_iter().flatten() {
        collect_filters(inner, filters);
    }
    for (kind, body) in clause.as_object().into_iter().flatten() {
        match kind.as_str() {
            "bool" | "must" | "filter" => collect_filters(body, filters),
            "query_string" => filters.extend(body.get("query").map(format_value)),
            "match" | "match_phrase" | "term" => {
                for (field, value) in body.as_object().into_iter().flatten() {
                    let value = value.get("query").or(value.get("value")).unwrap_or(value);
                    filters.push(format!("{}: {}", name_field(field), format_value(value)));
                }
            }
            _ => {}
        }
    }
}

fn name_field(field: &str) -> &str {
    field.trim_end_matches(".keyword")
}

fn format_value(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_names_the_groups_and_only_the_required_conditions() {
        let query = r#""query": {"bool": {"filter": [{"term": {"status": 504}}],
            "must_not": {"term": {"tenant": "a"}}}}"#;
        let groups = r#""aggs": {"a": {"terms": {"field": "tenant.keyword"},
            "aggs": {"b": {"date_histogram": {}}}}}"#;
        let title = |parts: &[&str]| describe(&format!("{{{}}}", parts.join(",")));
        assert_eq!(title(&[query, groups]).unwrap(), "Logs by tenant, time (status: 504)");
        assert_eq!(title(&[query]).unwrap(), "Logs matching status: 504");
        assert_eq!(title(&[]), None);
    }
}
