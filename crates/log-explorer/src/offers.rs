//! Writes the queries that are offered beside a pattern or a field value.
//!
//! Such a query is KQL, and selects the same lines as the filters from which it is made. It either
//! means the same in Lucene or is recognizable as KQL, so that it needs no language beside it.
//!
//! For example, in the search `a:1 OR b:2`, the filter "`took` is at least 5" is offered as
//! `(a:1 OR b:2) and took >= 5`.

use super::filter::fits_keyword_form;
use super::schema::{FieldType, Schema};
use super::scope::LogScope;
use evidence::import::paste::is_distinctly_kql;
use evidence::telemetry::FieldRole;
use service_types::explore::{Condition, Filter, Language, LogSearch};

/// What an unquoted value of KQL has to escape.
const SPECIAL_CHARS: &str = r#"\():<>"*{}"#;

/// Writes queries for parts of one search.
#[derive(Clone, Debug, Default)]
pub struct QueryWriter {
    search: LogSearch,
    schema: Schema,
}

impl QueryWriter {
    /// With an empty schema, every field is taken to be text.
    pub fn new(search: LogSearch, schema: Schema) -> Self {
        Self { search, schema }
    }

    /// The query for the search's lines that pass a pattern's filters. `None` without any.
    pub fn select_pattern(&self, filters: &[Filter]) -> Option<String> {
        // `Equals` can stay a plain phrase, because the selector has checked the filters as phrases too.
        let conditions = filters.iter().map(|filter| match filter.condition {
            Condition::Equals => filter.to_kql(),
            _ => self.write_exactly(filter),
        });
        self.add_to_search(conditions.collect())
    }

    /// The query for the search's lines that pass the filter.
    pub fn select_value(&self, filter: &Filter) -> Option<String> {
        self.add_to_search(vec![self.write_exactly(filter)])
    }

    /// `None` without conditions, or if the result could be read in the wrong language.
    fn add_to_search(&self, conditions: Vec<String>) -> Option<String> {
        if conditions.is_empty() {
            return None;
        }
        let of_search = self.search.filters.iter().map(|filter| self.write_exactly(filter));
        let of_scope = self.schema.find_selection().map(LogScope::to_kql);
        let conditions =
            of_search.chain(conditions).chain(of_scope).collect::<Vec<_>>().join(" and ");
        let text = self.search.text.trim();
        if text.is_empty() {
            return Some(conditions);
        }
        let query = format!("({text}) and {conditions}");
        if self.search.language != Language::Kql || !is_distinctly_kql(&query) {
            return None;
        }
        Some(query)
    }

    /// Plain KQL matches a phrase. That finds too much in a text field if a whole value is meant, and
    /// too little in a keyword field if a part is, so these cases are written differently.
    fn write_exactly(&self, filter: &Filter) -> String {
        match filter.condition {
            Condition::Equals => self.write_whole_value(filter),
            Condition::Contains if filter.field == Filter::ANY_FIELD => self.write_anywhere(filter),
            Condition::Contains if self.is_keyword(&filter.field) => {
                negate_like(filter, write_substring(&filter.field, &filter.value))
            }
            _ => filter.to_kql(),
        }
    }

    /// Names the keyword form of a text field, if that can hold the value.
    fn write_whole_value(&self, filter: &Filter) -> String {
        if self.schema.find_type(&filter.field) == Some(FieldType::Text)
            && fits_keyword_form(&filter.value)
            && let Ok(field) = self.schema.find_exact(&filter.field)
        {
            return Filter { field, ..filter.clone() }.to_kql();
        }
        filter.to_kql()
    }

    /// Seeks a phrase in all fields, and as a substring in messages that are keywords.
    fn write_anywhere(&self, filter: &Filter) -> String {
        let messages = self.schema.list(FieldRole::Message).into_iter();
        let mut places: Vec<String> = messages
            .filter(|field| self.is_keyword(field))
            .map(|field| write_substring(field, &filter.value))
            .collect();
        if places.is_empty() {
            return filter.to_kql();
        }
        places.push(Filter { is_negated: false, ..filter.clone() }.to_kql());
        negate_like(filter, format!("({})", places.join(" or ")))
    }

    fn is_keyword(&self, field: &str) -> bool {
        self.schema.find_type(field) == Some(FieldType::Keyword)
    }
}

fn negate_like(filter: &Filter, condition: String) -> String {
    if filter.is_negated { format!("not {condition}") } else { condition }
}

/// Lucene escapes other characters, so the field's name is quoted to mark this as KQL. A wildcard
/// stands for each space, whose meaning in a pattern depends on the type of the field.
fn write_substring(field: &str, text: &str) -> String {
    let mut pattern = String::from("*");
    for word in text.split_whitespace() {
        for letter in word.chars() {
            if SPECIAL_CHARS.contains(letter) {
                pattern.push('\\');
            }
            pattern.push(letter);
        }
        pattern.push('*');
    }
    let field = field.replace('\\', r"\\").replace('"', r#"\""#);
    format!("\"{field}\":{pattern}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn create_writer(language: Language, text: &str) -> QueryWriter {
        let fields = [("service", "text"), ("service.keyword", "keyword"), ("path", "keyword")];
        let schema = Schema::new(fields.map(|(name, kind)| (name.to_owned(), kind.to_owned())));
        let search = LogSearch { language, text: text.to_owned(), ..LogSearch::default() };
        QueryWriter::new(search, schema)
    }

    #[test]
    fn the_type_of_a_field_decides_how_it_is_matched() {
        let writer = create_writer(Language::Kql, "");
        let whole = writer.select_value(&Filter::new("service", Condition::Equals, "cart"));
        assert_eq!(whole.as_deref(), Some(r#"service.keyword:"cart""#));
        let part = writer.select_pattern(&[Filter::new("path", Condition::Contains, "GET /a:b")]);
        assert_eq!(part.as_deref(), Some(r#""path":*GET*/a\:b*"#));
    }

    #[test]
    fn a_query_includes_its_search_unless_their_languages_conflict() {
        let slow = Filter::new("took", Condition::AtLeast, "5");
        let offered = create_writer(Language::Kql, "a:1 OR b:2").select_value(&slow);
        assert_eq!(offered.as_deref(), Some("(a:1 OR b:2) and took >= 5"));
        assert_eq!(create_writer(Language::Lucene, "a:[1 TO 2]").select_value(&slow), None);
    }
}
