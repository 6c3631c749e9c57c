//! Reads Query DSL.

use std::ops::Bound;

use serde_json::{Value, json};

use super::fields::{match_any_term, match_existing, match_pattern, match_range, match_term};
use super::text::{Minimum, TextSearch, parse_boost};
use super::{Clause, Context, Occur, Query, Regexp, TermFilter, lucene, simple};
use crate::elasticsearch::dates::Dates;
use crate::elasticsearch::error::{Error, Result};
use crate::elasticsearch::glob::Glob;
use crate::elasticsearch::options::{Options, read_object, read_only_entry};

const OCCURS: [(&str, Occur); 4] = [
    ("must", Occur::Must),
    ("filter", Occur::Filter),
    ("should", Occur::Should),
    ("must_not", Occur::MustNot),
];

impl Query {
    pub fn parse(clause: &Value, context: Context<'_>) -> Result<Self> {
        context.budget.add_clause()?;
        let (kind, body) = read_only_entry("query", clause)?;
        let reader = Reader { kind, body, context };
        match kind {
            "match_all" => reader.read(&[], |_| Ok(Self::All)),
            "match_none" => reader.read(&[], |_| Ok(Self::Nothing)),
            "bool" => reader.read_bool(),
            "dis_max" => reader.read_dis_max(),
            "constant_score" => reader.read(&["filter"], |options| {
                Ok(Self::Constant(Box::new(Self::parse(options.require("filter")?, context)?)))
            }),
            "function_score" => reader.read_function_score(),
            "exists" => reader.read(&["field"], |options| {
                match_existing(&options.require_text("field")?, context)
            }),
            "ids" => {
                reader.read(&["values"], |options| reader.match_any("_id", options.list("values")))
            }
            "terms" => reader.read_terms(),
            "term" | "prefix" | "wildcard" | "regexp" => reader.read_term(),
            "range" => reader.read_range(),
            "match" | "match_phrase" => reader.read_match(),
            "multi_match" => reader.read_multi_match(),
            "query_string" | "simple_query_string" => reader.read_query_string(),
            _ => Err(Error::unsupported(format!("the query [{kind}]"))),
        }
    }
}

/// One clause, such as `{"term": {"level": "ERROR"}}`.
#[derive(Clone, Copy)]
struct Reader<'a> {
    kind: &'a str,
    body: &'a Value,
    context: Context<'a>,
}

impl Reader<'_> {
    /// Builds the query from the `known` options, and applies the `boost` that every clause may have.
    fn read(
        self,
        known: &[&str],
        build: impl FnOnce(Options<'_>) -> Result<Query>,
    ) -> Result<Query> {
        let options = Options::read(self.kind, self.body, &[known, &["boost"]].concat())?;
        let boost = options.text("boost")?.map(|boost| parse_boost(&boost)).transpose()?;
        Ok(build(options)?.boost(boost))
    }

    /// Reads a clause whose options are under the name of a field. A plain value there is short for
    /// the first of the `known` options.
    fn read_for_field(
        self,
        known: &[&str],
        build: impl FnOnce(&str, Options<'_>) -> Result<Query>,
    ) -> Result<Query> {
        let (name, body) = read_only_entry(self.kind, self.body)?;
        let body = match known.first() {
            Some(main) if !body.is_object() && self.kind != "range" => &json!({ *main: body }),
            _ => body,
        };
        Reader { body, ..self }.read(known, |options| build(name, options))
    }

    fn read_bool(self) -> Result<Query> {
        self.read(&["must", "filter", "should", "must_not", "minimum_should_match"], |options| {
            let mut clauses = Vec::new();
            for (key, occur) in OCCURS {
                for clause in options.list(key) {
                    clauses.push(Clause { occur, query: Query::parse(clause, self.context)? });
                }
            }
            if clauses.is_empty() {
                return Ok(Query::All);
            }
            Ok(Minimum::apply(Minimum::read(options)?, Query::of_clauses(clauses)))
        })
    }

    fn read_dis_max(self) -> Result<Query> {
        self.read(&["queries", "tie_breaker"], |options| {
            let queries = options.list("queries").iter().map(|one| Query::parse(one, self.context));
            let tie_breaker = options.number("tie_breaker")?.unwrap_or(0.0);
            Ok(Query::Best { queries: queries.collect::<Result<_>>()?, tie_breaker })
        })
    }

    fn read_function_score(self) -> Result<Query> {
        self.read(&["query", "random_score", "boost_mode"], |options| {
            let query = options.get("query").map(|query| Query::parse(query, self.context));
            let query = query.transpose()?.unwrap_or(Query::All);
            let Some(random) = options.get("random_score") else { return Ok(query) };
            let random = Options::read("random_score", random, &["seed", "field"])?;
            random.accept_only("field", &["_seq_no"])?;
            let seed = match random.parse("seed", "a number of 32 bits")? {
                Some(seed) => random.require("field").map(|_| seed)?,
                None => i32::try_from(self.context.now_ms % i64::from(i32::MAX)).unwrap_or(0),
            };
            let replaces =
                options.choose("boost_mode", &[("replace", true), ("multiply", false)])?;
            Ok(Query::Random {
                query: Box::new(query),
                seed,
                replaces_score: replaces == Some(true),
            })
        })
    }

    fn read_terms(self) -> Result<Query> {
        let mut keys = read_object(self.kind, self.body)?.keys();
        let name = keys.find(|key| *key != "boost");
        let name = name.ok_or_else(|| Error::parsing("[terms] requires a field"))?;
        self.read(&[name], |options| match options.require(name)? {
            Value::Array(values) => self.match_any(name, values),
            Value::Object(_) => Err(Error::unsupported("a lookup in [terms]")),
            _ => Err(Error::parsing(format!("[terms] requires an array for [{name}]"))),
        })
    }

    fn match_any(self, name: &str, values: &[Value]) -> Result<Query> {
        let Some(field) = self.context.mapping.find(name)? else { return Ok(Query::Nothing) };
        match_any_term(&field, values, &Dates::in_utc(self.context.now_ms))
    }

    fn read_term(self) -> Result<Query> {
        self.read_for_field(&["value", "case_insensitive"], |name, options| {
            let text = options.require_text("value")?;
            let ignores_case = options.flag("case_insensitive")?.unwrap_or(false);
            let Some(field) = self.context.mapping.find(name)? else { return Ok(Query::Nothing) };
            let glob = |glob: Glob| TermFilter::Glob(glob.ignore_case(ignores_case));
            let filter = match self.kind {
                "prefix" => glob(Glob::prefix(&text)),
                "wildcard" => glob(Glob::of_terms(&text)),
                "regexp" => TermFilter::Regexp(Regexp::parse(&text, ignores_case)?),
                _ if ignores_case => glob(Glob::exact(&text)),
                _ => {
                    let dates = Dates::in_utc(self.context.now_ms);
                    return match_term(&field, options.require("value")?, &dates);
                }
            };
            match_pattern(&field, self.kind, filter)
        })
    }

    fn read_range(self) -> Result<Query> {
        self.read_for_field(&["gte", "gt", "lte", "lt", "format", "time_zone"], |name, options| {
            let read_bound =
                |inclusive, exclusive| match (options.get(inclusive), options.get(exclusive)) {
                    (Some(_), Some(_)) => Err(Error::unsupported(format!(
                        "both [{inclusive}] and [{exclusive}] in [range]"
                    ))),
                    (Some(value), None) => Ok(Bound::Included(value)),
                    (None, Some(value)) => Ok(Bound::Excluded(value)),
                    (None, None) => Ok(Bound::Unbounded),
                };
            let bounds = (read_bound("gte", "gt")?, read_bound("lte", "lt")?);
            let dates = Dates::read(options, self.context.now_ms)?;
            let Some(field) = self.context.mapping.find(name)? else { return Ok(Query::Nothing) };
            match_range(&field, bounds, &dates)
        })
    }

    fn read_match(self) -> Result<Query> {
        let is_phrase = self.kind == "match_phrase";
        let known: &[&str] = if is_phrase {
            &["query", "slop"]
        } else {
            &["query", "operator", "minimum_should_match", "lenient"]
        };
        self.read_for_field(known, |name, options| {
            options.accept_only("slop", &["0"])?;
            let text = options.require_text("query")?;
            // The name of the field is not a pattern here.
            if self.context.mapping.find(name)?.is_none() {
                return Ok(Query::Nothing);
            }
            let search = TextSearch::read(options, &[name.to_owned()], self.context)?;
            let query =
                if is_phrase { search.match_phrase(&text) } else { search.match_words(&text) };
            Ok(query?.unwrap_or(Query::Nothing))
        })
    }

    fn read_multi_match(self) -> Result<Query> {
        let known = [
            "query",
            "fields",
            "type",
            "operator",
            "minimum_should_match",
            "lenient",
            "tie_breaker",
        ];
        self.read(&known, |options| {
            let text = options.require_text("query")?;
            let mut search = TextSearch::read(options, &options.texts("fields")?, self.context)?;
            let query = match options.text("type")?.as_deref() {
                None | Some("best_fields") => search.match_words(&text),
                Some("most_fields") => {
                    search.tie_breaker = options.number("tie_breaker")?.unwrap_or(1.0);
                    search.match_words(&text)
                }
                Some("phrase") => search.match_phrase(&text),
                Some(_) => Err(options.refuse_value("type")),
            };
            Ok(query?.unwrap_or(Query::Nothing))
        })
    }

    fn read_query_string(self) -> Result<Query> {
        let is_simple = self.kind == "simple_query_string";
        let mut known = vec![
            "query",
            "fields",
            "default_operator",
            "minimum_should_match",
            "lenient",
            "analyze_wildcard",
        ];
        if !is_simple {
            known.extend(["default_field", "time_zone", "tie_breaker", "allow_leading_wildcard"]);
        }
        self.read(&known, |options| {
            options.accept_only("allow_leading_wildcard", &["true"])?;
            let text = options.require_text("query")?;
            let (fields, default_field) =
                (options.texts("fields")?, options.text("default_field")?);
            if default_field.is_some() && !fields.is_empty() {
                return Err(Error::parsing("cannot use [fields] together with [default_field]"));
            }
            let has_all = fields.is_empty() || fields.iter().any(|field| field == "*");
            let field = default_field.as_deref().or(has_all.then_some("*"));
            let fields = default_field.clone().map_or(fields, |field| vec![field]);
            let mut search = TextSearch::read(options, &fields, self.context)?;
            // Here it counts the clauses of the whole query, and not the words in each field.
            let minimum = search.minimum_should_match.take();
            let query = if is_simple {
                simple::parse(&text, search)?
            } else {
                lucene::parse(&text, &search, field)?
            };
            Ok(Minimum::apply(minimum, query.unwrap_or(Query::Nothing)))
        })
    }
}
