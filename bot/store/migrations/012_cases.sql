-- An incident has a case for each subject. upgrade.go converts the JSON in the same transaction.
-- It also has only one timer. That is due at once, so that the incident works out its next one.
DELETE FROM timer;
INSERT INTO timer (incident, kind, seq, due) SELECT id, 'wake', 0, changed FROM incident WHERE phase <> 'closed';
