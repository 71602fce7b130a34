// Package status says what is running, what is wrong, and how to fix it. Commands also use it to wait for a change.
//
// Of takes each condition from the function's prediction if there is one, and otherwise from the cluster. judge.go then chooses the
// headline in the order of finding.Conditions, and lists the exceptions. Describe gives its text and next steps. A condition with the
// effect Warns, like a failed backup, leaves the object healthy. For it, addOtherProblems adds the next step, and problemFirst prints the
// worstProblem before what still runs.
package status
