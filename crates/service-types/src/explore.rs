//! The log explorer: what can be asked about a search, and what comes back.

mod request;
mod result;

pub use request::{
    Baseline, Condition, ExploreRequest, Filter, Language, LineRef, LogQuery, LogSearch, Scope,
    Selection, Sort, Task,
};
pub use result::{
    Bar, Change, Content, Exploration, FieldDifference, FieldSummary, FieldValue, FieldsView,
    LevelHistogram, LinesView, LogLine, NEW_AFTER_SECS, PatternRow, PatternsView, SampleSize,
    Severity, Status, Tally, ValueCount, ValuesView,
};
