//! Finds the clauses of a Query DSL body that read other indices.

use serde_json::Value;

/// Lists the indices that the body names. The error describes a clause that hides them.
pub(super) fn list_indices(text: &str) -> Result<Vec<String>, &'static str> {
    // Invalid JSON is never sent, and the check of the syntax says where it is wrong.
    let body: Value = serde_json::from_str(text).unwrap_or_default();
    if body.get("pit").is_some() || body.get("search_pipeline").is_some() {
        return Err("a point in time or search pipeline");
    }
    let mut indices = Vec::new();
    collect("", &body, &mut indices)?;
    Ok(indices)
}

fn collect(key: &str, value: &Value, indices: &mut Vec<String>) -> Result<(), &'static str> {
    let clause = match value {
        Value::Object(clause) => clause,
        Value::Array(items) => {
            return items.iter().try_for_each(|item| collect(key, item, indices));
        }
        _ => return Ok(()),
    };
    let has = |name: &str| clause.contains_key(name);
    if matches!(key, "wrapper" | "collate") && has("query") {
        return Err("a wrapper or collate query");
    }
    if key == "indexed_shape" && !has("index") {
        indices.push("shapes".to_owned());
    }
    // A document field may have the same name, so each key counts only in its context.
    let references = [
        ("index", has("id") || has("path")),
        ("_index", matches!(key, "like" | "unlike")),
        ("target_index", has("type")),
    ];
    for (name, is_reference) in references {
        if is_reference && let Some(index) = clause.get(name) {
            indices.push(index.as_str().map_or_else(|| index.to_string(), str::to_owned));
        }
    }
    clause.iter().try_for_each(|(key, child)| collect(key, child, indices))
}
