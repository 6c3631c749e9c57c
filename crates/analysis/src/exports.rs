//! The released modules. Each lists its items by name, so that nothing else of the internal crates
//! becomes part of the stable API.

/// Decodes the bytes of a file into lines and times.
pub mod input {
    pub use file_readers::input::{
        Decoder, FileKind, InputReport, MAX_DOCUMENT_BYTES, Options, decode_document, find_json,
        gunzip,
    };
}

/// Parses log records, and finds their patterns and the fields that differ.
pub mod logs {

    pub mod exceptions {
        pub use file_readers::logs::exceptions::EXCEPTION_FIELD;
    }

    pub mod field_differences {
        #[doc(hidden)]
        pub use evidence::telemetry::is_shipper_metadata;
        pub use file_readers::logs::field_differences::{
            Condition, Difference, Document, FieldValue, find_differences,
        };
    }

    pub mod patterns {
        #[doc(hidden)]
        pub use file_readers::files::readers::analyze_with_patterns;
        pub use file_readers::logs::patterns::{
            Change, Comparison, Entry, Miner, Pattern, PatternId, PatternIds, Patterns, Period,
            Slot, SourceCount, Tally, list_pattern_ids,
        };
    }
}

/// Recognizes and reads each format of file.
pub mod files {

    pub mod dumps {
        pub use file_readers::files::dumps::{Changes, Dump};
    }

    pub mod readers {
        pub use file_readers::files::readers::{
            Options, READERS, Reader, UnknownFileKind, analyze, analyze_as, analyze_capture,
            analyze_with_patterns, find_view, list_dumps, list_entries, list_names,
            read_kubernetes_reply,
        };

        pub mod election {
            pub use file_readers::files::readers::election::Election;
        }

        pub mod entries {
            pub use file_readers::files::readers::entries::Entries;
        }

        pub mod gc_log {
            pub use file_readers::files::readers::gc_log::{GcLog, Pause};
        }

        pub mod groups {
            pub use file_readers::files::readers::groups::{
                Group, Groups, Member, PartitionOffset, parse,
            };
        }

        pub mod log {
            pub use file_readers::files::readers::log::{
                BrokerStart, GroupRebalances, Level, Log, READER, Rebalance, visit_entries,
            };
        }

        pub mod request_log {
            pub use file_readers::files::readers::request_log::{Request, RequestLog};
        }

        pub mod thread_dump {
            pub use file_readers::files::readers::thread_dump::{
                Activity, ContendedLock, Deadlock, Dump, Pool, Series, Stack, StackGroup,
                ThreadDumps, ThreadState, shorten_frame,
            };
        }

        pub mod topics {
            pub use file_readers::files::readers::topics::Topics;
        }
    }

    pub mod viewer {
        pub use file_readers::files::viewer::{FileLayout, Filter, Page, PageLine, read_page};
    }
}

/// The traits of analyses and result views, and the proofs shown beneath claims.
pub mod framework {

    pub mod excerpts {
        pub use analysis_base::framework::excerpts::{
            ClaimTerms, Excerpt, Selection, crop_table, excerpt_git, excerpt_hits, excerpt_list,
            excerpt_log_file, excerpt_rows, excerpt_table, excerpt_text_file, repeats_field,
        };
    }

    pub mod metric_lookup {
        pub use analysis_base::framework::metric_lookup::{parse_matchers, refuse_failed_lookup};
    }

    pub mod proofs {
        pub use analysis_base::framework::proofs::{
            add_detail, format_window, is_name_lookup, prove_with_file,
        };
    }

    pub mod registry {
        pub use crate::analysis_list::Registry;
        #[doc(hidden)]
        pub use analysis_base::framework::registry::BlobContent as Body;
        pub use analysis_base::framework::registry::{
            Analysis, BlobContent, Builder, Context, Erased, EvidenceStore, FileTest, Lookup,
            Parser, PlaybookMatch, RegistrationError, Scanner, Shared, SharedParser, Source, Work,
            refuse, with_details,
        };
    }

    pub mod selection {
        pub use analysis_base::framework::selection::{
            captured_at, drop_context_series, find_impact, format_label, invalid_parameter,
            keep_within, may_have_hits, parse_evidence_id, query_of, reduce_for_chart, series_of,
            step_of, within,
        };
    }

    pub mod views {
        pub use crate::view_list::{Payload, Rows, View, load, register};
        pub use analysis_base::framework::views::{Numbers, ResultView, summarize_line};
        #[doc(hidden)]
        pub use file_readers::logs::exceptions;
    }
}

/// Follows a metric through an incident: episodes, recovery and the effect of an action.
pub mod metrics {

    pub mod episode_comparison {
        pub use analysis_base::metrics::episode_comparison::{
            CrossingError, Signals, StoredTally, TallyError, compare, describe_query,
            find_crossings, list_episodes, plan_query,
        };
    }

    pub mod episodes {
        pub use analysis_base::metrics::episodes::{
            Batch, Limits, LookbackPlan, LookbackRule, RuleMetric, Survey, add_labels,
            identify_rule, is_exporter_label, is_place_label, tolerate_duplicates, widens_rule,
        };
    }

    pub mod recovery {
        #[doc(hidden)]
        pub use analysis_base::metrics::recovery::MetricHistory as Course;
        pub use analysis_base::metrics::recovery::{
            Condition, MetricHistory, Plan, Reference, Results, fill_absent_errors,
        };
    }

    pub mod result_comparison {
        pub use analysis_base::metrics::result_comparison::{
            Change, Coverage, Measure, Row, Side, compare, has_fixed_time,
        };
    }
}

/// Finds out why a query returned nothing.
pub mod query_diagnosis {
    #[doc(hidden)]
    pub use analysis_base::query_diagnosis::FoundCause as Verdict;
    pub use analysis_base::query_diagnosis::{
        Case, Cause, FoundCause, MAX_PROBES, ProbeResult, Response, Step, plan,
    };
}

/// Searches and compares the logs of a source or a file.
pub mod log_explorer {
    #[doc(hidden)]
    pub use analysis_base::compat::{compare_selection, to_log_line};
    pub use analysis_base::log_explorer::{
        FieldUse, FileExplorer, FileRequest, LogScope, PatternCount, Plan, Planner, QueryWriter,
        RoleUse, Sample, Schema, ScopeSurvey, build_lines_view, choose_windows, compare_windows,
        counts_patterns, describe_fields, find_active_window, find_patterns, find_quoted_line,
        find_search, list_supporting, mark_as_ad_hoc, passes, read, shrink_sample,
    };
    pub use file_readers::files::viewer::{find_entry, find_span};
}

/// Runs SQL over evidence.
pub mod calculation {
    pub use numbers::calculation::{
        CalculationError, Database, InputTable, MAX_TABLES, MEMORY_LIMIT, ProcessGuard, TIME_LIMIT,
        UnknownColumn, build_catalog, build_comparison, enable_workers, has_workers, read_file,
        read_legacy_file, read_legacy_reply, read_response,
    };
}

/// Checks the numbers in a text against its evidence.
pub mod checked_numbers {
    pub use numbers::checked_numbers::{
        Check, Cited, Index, Pin, Support, Typed, has_measurements, list_claims, list_claims_of,
    };
}

/// "What changed": ranks what differs from a baseline.
pub mod changes {
    pub use scan::changes::{
        AlertLocation, CatalogError, CustomEntries, DeclaredScopes, EarlierSearch, Interruption,
        Limits, Neighbour, Onset, Reply, Report, Request, ScanRequest, ScopeSearch, ServiceKey,
        Transport, check_label_filter, check_log_filter, choose_scope_windows, describe_metric,
        estimate_onset, find_catalog_title, find_deployment, find_metric_title, list_traced_calls,
        measure_coverage, read_response, scan, scan_with_entries, scan_with_roles, sort_events,
        suggest_matchers,
    };
}

/// Analyzes leadership, the request path and consumer groups.
pub mod kafka {
    pub use kafka_analysis::{METRIC_PATTERN, NAME_LOOK_BACK_SECS, list_undecided_labels};

    pub mod answers {
        pub use kafka_analysis::answers::AlertScope;

        pub mod refused_writes {
            pub use kafka_analysis::answers::refused_writes::{NAME, run_query};
        }
    }

    pub mod consumer_groups {
        pub use kafka_analysis::consumer_groups::{LiveQueries, NAME, analyze, run_queries};
    }

    pub mod leadership {
        #[doc(hidden)]
        pub use kafka_analysis::compat::document_chart;
        pub use kafka_analysis::compat::draw_reading;
        pub use kafka_analysis::leadership::{
            NAME, View, build_document_chart, build_screen, continue_leaders, draw_document_lanes,
            is_available, load_stored_leaders, load_view, run_queries, start_leaders,
        };
    }

    pub mod request_path {
        pub use kafka_analysis::request_path::{
            Answer, Mechanism, NAME, analyze, build_default_form, describe_runs, find_answer,
            run_queries,
        };
    }
}

/// Checks for the signs of known failures.
pub mod playbooks {
    #[doc(hidden)]
    pub use playbooks::plan_checks;
    pub use playbooks::{
        AnalyzedFile, Assessment, Check, CheckQuery, Evaluation, FileMeasure, Hypothesis,
        InvalidPlaybook, LogIndex, Measurement, PlannedCheck, Playbook, Question, Status,
        StreamRole, Test, Threshold, UploadedFile, alerting_rules, assess, built_in,
        choose_log_scope, evaluate_files, evaluate_query, load_file, load_folder, measure_query,
        metric_pattern, plan_check_queries, plan_log_searches, plan_log_searches_within,
    };
}
