//! A page of hits, for a search or for `top_hits`.

use std::collections::BTreeSet;
use std::rc::Rc;

use serde_json::{Map, Value, json};

use super::budget::Budget;
use super::error::{Error, Result};
use super::glob::Glob;
use super::mapping::{Field, Kind};
use super::options::{Options, list_items, read_text};
use super::query::Context;
use super::shard::{Hit, Key, format_id};
use super::sort::{self, Criterion, write_score};

/// The keys of a sort. Every hit keeps a value for each, and no line has more fields.
const MAX_CRITERIA: usize = 16;

/// What a search and `top_hits` differ in.
pub struct Paging {
    default_size: usize,
    max_window: usize,
    name: &'static str,
}

impl Paging {
    /// With the default of `index.max_result_window`.
    pub(crate) const SEARCH: Self =
        Self { default_size: 10, max_window: 10_000, name: "Result window" };
    /// With the default of `index.max_inner_result_window`.
    pub(crate) const TOP_HITS: Self =
        Self { default_size: 3, max_window: 100, name: "Top hits result window" };
}

pub struct Page {
    from: usize,
    size: usize,
    criteria: Vec<Criterion>,
    search_after: Vec<Value>,
    /// Only the first hit with each value of this field is listed.
    collapse: Option<Rc<Field>>,
    tracks_scores: bool,
    /// `None` if the hits have no `_source`.
    source: Option<SourceFilter>,
}

struct Ranked<'a> {
    hit: &'a Hit<'a>,
    keys: Vec<Option<Key<'a>>>,
}

impl Page {
    /// The options that a search and `top_hits` share.
    pub const OPTIONS: [&str; 5] = ["from", "size", "sort", "_source", "track_scores"];

    pub fn read(options: Options<'_>, paging: &Paging, context: Context<'_>) -> Result<Self> {
        let from = options.count("from")?.unwrap_or(0);
        let size = options.count("size")?.unwrap_or(paging.default_size);
        let (Paging { name, max_window, .. }, window) = (paging, from.saturating_add(size));
        if window > *max_window {
            return Err(Error::illegal_argument(format!(
                "{name} is too large, from + size must be less than or equal to: [{max_window}] \
                 but was [{window}]."
            ))
            .on_shard());
        }
        let mut criteria = Vec::new();
        for criterion in options.list("sort") {
            if criteria.len() == MAX_CRITERIA {
                return Err(Error::unsupported(format!(
                    "more than [{MAX_CRITERIA}] keys in [sort]"
                )));
            }
            criteria.push(Criterion::parse(criterion, context)?);
        }
        let search_after = options.list("search_after").to_vec();
        if !search_after.is_empty() && (search_after.len() != criteria.len() || from > 0) {
            let reason = "[search_after] needs one value for each key of [sort], and no [from]";
            return Err(Error::illegal_argument(reason).on_shard());
        }
        if criteria.is_empty() {
            criteria.push(Criterion::by_score(context)?);
        }
        let collapse =
            options.get("collapse").map(|collapse| read_collapse(collapse, context)).transpose()?;
        if collapse.is_some() && !search_after.is_empty() {
            return Err(Error::unsupported("[collapse] together with [search_after]"));
        }
        let tracks_scores = options.flag("track_scores")?.unwrap_or(false);
        let source = SourceFilter::read(options.get("_source"))?;
        Ok(Self { from, size, criteria, search_after, collapse, tracks_scores, source })
    }

    /// Writes `max_score` and `hits`.
    pub fn write(&self, hits: &[Hit<'_>], budget: &Budget) -> Result<Value> {
        let ranked = if self.size == 0 { Vec::new() } else { self.rank(hits)? };
        let page = ranked.iter().skip(self.from).take(self.size);
        budget.return_lines(page.len())?;
        let has_max_score = !ranked.is_empty() && (self.tracks_scores || self.is_by_relevance());
        let max_score = hits.iter().map(|hit| hit.score).reduce(f64::max).filter(|_| has_max_score);
        let mut written = Map::new();
        written.insert("max_score".to_owned(), max_score.map(write_score).into());
        written.insert("hits".to_owned(), page.map(|ranked| self.write_hit(ranked)).collect());
        Ok(written.into())
    }

    fn is_by_relevance(&self) -> bool {
        matches!(self.criteria.as_slice(), [only] if only.is_default())
    }

    /// The sort is stable, so ties stay in the order of index and position.
    fn rank<'a>(&self, hits: &'a [Hit<'a>]) -> Result<Vec<Ranked<'a>>> {
        let criteria = &self.criteria;
        let after = criteria.iter().zip(&self.search_after).map(|(by, value)| by.parse_key(value));
        let after = after.collect::<Result<Vec<_>>>()?;
        let mut ranked: Vec<_> = hits
            .iter()
            .map(|hit| Ranked { hit, keys: criteria.iter().map(|by| by.read(hit)).collect() })
            .filter(|ranked| {
                after.is_empty() || sort::compare(criteria, &ranked.keys, &after).is_gt()
            })
            .collect();
        ranked.sort_by(|left, right| sort::compare(criteria, &left.keys, &right.keys));
        if let Some(field) = &self.collapse {
            let mut seen = BTreeSet::new();
            ranked.retain(|ranked| seen.insert(ranked.hit.read(field)));
        }
        Ok(ranked)
    }

    fn write_hit(&self, Ranked { hit, keys }: &Ranked<'_>) -> Value {
        let has_score = self.tracks_scores || self.criteria.iter().any(Criterion::is_score);
        let ignored: Vec<_> = hit.shard.mapping.list_ignored(hit.line).collect();
        let write_keys =
            || self.criteria.iter().zip(keys).map(|(by, key)| by.write_key(*key)).collect();
        let write_collapsed =
            |field: &Rc<Field>| Some(json!({ &field.name: [hit.read(field)?.to_json()] }));
        let entries = [
            ("_index", Some(hit.shard.index.into())),
            ("_id", Some(format_id(hit.position).into())),
            ("_score", Some(has_score.then(|| write_score(hit.score)).into())),
            ("_ignored", (!ignored.is_empty()).then(|| ignored.into())),
            (
                "_source",
                self.source.as_ref().map(|filter| hit.line.to_json(|path| filter.keeps(path))),
            ),
            ("fields", self.collapse.as_ref().and_then(write_collapsed)),
            ("sort", (!self.is_by_relevance()).then(write_keys)),
        ];
        entries
            .into_iter()
            .filter_map(|(key, value): (_, Option<Value>)| Some((key, value?)))
            .collect()
    }
}

fn read_collapse(collapse: &Value, context: Context<'_>) -> Result<Rc<Field>> {
    let name = Options::read("collapse", collapse, &["field"])?.require_text("field")?;
    let reason = match context.mapping.find(&name)? {
        Some(field) if matches!(field.kind, Kind::Keyword | Kind::Long | Kind::Double) => {
            return Ok(field);
        }
        Some(field) => {
            format!(
                "collapse is not supported for the field [{name}] of the type [{}]",
                field.kind.name()
            )
        }
        None => format!("no mapping found for `{name}` in order to collapse on"),
    };
    Err(Error::illegal_argument(reason).on_shard())
}

#[derive(Default)]
struct SourceFilter {
    includes: Vec<Glob>,
    excludes: Vec<Glob>,
}

impl SourceFilter {
    fn read(source: Option<&Value>) -> Result<Option<Self>> {
        let read_patterns = |patterns: &[Value]| -> Result<Vec<Glob>> {
            let mut globs = Vec::new();
            for pattern in patterns {
                // The name of an object stands for all that is in it.
                let pattern = read_text("_source", pattern)?;
                globs.extend([Glob::of_names(&pattern), Glob::of_names(&format!("{pattern}.*"))]);
            }
            Ok(globs)
        };
        Ok(Some(match source.unwrap_or(&json!(true)) {
            Value::Bool(false) => return Ok(None),
            Value::Bool(true) => Self::default(),
            object @ Value::Object(_) => {
                let options = Options::read("_source", object, &["includes", "excludes"])?;
                Self {
                    includes: read_patterns(options.list("includes"))?,
                    excludes: read_patterns(options.list("excludes"))?,
                }
            }
            patterns => {
                Self { includes: read_patterns(list_items(patterns))?, excludes: Vec::new() }
            }
        }))
    }

    fn keeps(&self, path: &str) -> bool {
        let matches = |globs: &[Glob]| globs.iter().any(|glob| glob.matches(path));
        (self.includes.is_empty() || matches(&self.includes)) && !matches(&self.excludes)
    }
}
